// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.examples;

import java.util.Map;
import net.kyori.adventure.text.Component;
import net.minestom.server.MinecraftServer;
import net.minestom.server.command.builder.Command;
import net.minestom.server.entity.Player;
import net.minestom.server.instance.block.Block;

/** A lobby: a flat meadow, and the command /play, which sends a player and their party to the minigame. */
public final class Lobby {
    private Lobby() {}

    /**
     * Runs the lobby.
     *
     * @param args not used; the settings are environment variables
     */
    public static void main(String[] args) {
        GameServer server = new GameServer(
                unit -> unit.modifier().fillHeight(GameServer.FLOOR - 1, GameServer.FLOOR, Block.GRASS_BLOCK));
        String minigame = Settings.text("MINIGAME_GROUP", "sumo");

        Parties parties = new Parties();
        Command play = new Command("play");
        play.setDefaultExecutor((sender, context) -> {
            if (sender instanceof Player player) {
                parties.connect(player, minigame, Map.of()).exceptionally(failure -> {
                    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                    player.sendMessage(Component.text("You cannot play right now: " + cause.getMessage()));
                    return null;
                });
            }
        });
        Maps.register(play, minigame, parties);
        MinecraftServer.getCommandManager().register(play);
        MinecraftServer.getCommandManager().register(Island.command(Settings.text("ISLAND_GROUP", "islands")));
        server.start();
    }
}

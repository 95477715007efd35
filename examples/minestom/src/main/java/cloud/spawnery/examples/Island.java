// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.examples;

import cloud.spawnery.api.Spawnery;
import cloud.spawnery.api.SpawneryException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import net.kyori.adventure.text.Component;
import net.minestom.server.MinecraftServer;
import net.minestom.server.command.builder.Command;
import net.minestom.server.entity.Player;
import net.minestom.server.event.player.PlayerSpawnEvent;
import net.minestom.server.instance.InstanceContainer;
import net.minestom.server.instance.anvil.AnvilLoader;
import net.minestom.server.instance.block.Block;
import net.minestom.server.world.DimensionType;

/** A server for a group with private worlds. /build adds a block to the island's tower. */
public final class Island {
    private static final int TOWER_X = 2;
    private static final int TOWER_Z = 2;
    private static final int MAX_HEIGHT = 100;

    private Island() {}

    /**
     * Runs the server.
     *
     * @param args not used; the settings are environment variables
     */
    public static void main(String[] args) {
        GameServer server = new GameServer(
                unit -> unit.modifier().fillHeight(GameServer.FLOOR - 1, GameServer.FLOOR, Block.SAND));
        InstanceContainer world = server.world();
        world.setChunkLoader(new AnvilLoader(Path.of("world"), DimensionType.OVERWORLD.key()));
        world.loadChunk(0, 0).join();
        MinecraftServer.getSchedulerManager().buildShutdownTask(() -> world.saveChunksToStorage().join());
        MinecraftServer.getGlobalEventHandler()
                .addListener(PlayerSpawnEvent.class, event -> event.getPlayer().sendMessage(describe(world)));

        Command build = new Command("build");
        build.setDefaultExecutor((sender, context) -> {
            world.setBlock(TOWER_X, GameServer.FLOOR + Math.min(height(world), MAX_HEIGHT - 1), TOWER_Z, Block.STONE);
            sender.sendMessage(describe(world));
        });
        MinecraftServer.getCommandManager().register(build);
        server.start();
    }

    /** Returns the lobby's command /island, which gives a player an island and sends them there. */
    static Command command(String group) {
        Command island = new Command("island");
        island.setDefaultExecutor((sender, context) -> {
            if (sender instanceof Player player) {
                UUID id = player.getUuid();
                Spawnery.api().assignWorld(group, id.toString(), List.of(id))
                        .thenCompose(world -> Spawnery.api().connect(id, world.target()))
                        .exceptionally(failure -> {
                            Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                            // With 503 the island may be starting, and the proxy then moves the player.
                            boolean pending = cause instanceof SpawneryException refusal && refusal.status() == 503;
                            player.sendMessage(Component.text((pending ? "Not yet: " : "No island: ") + cause.getMessage()));
                            return null;
                        });
            }
        });
        return island;
    }

    private static int height(InstanceContainer world) {
        int height = 0;
        while (world.getBlock(TOWER_X, GameServer.FLOOR + height, TOWER_Z).compare(Block.STONE)) {
            height++;
        }
        return height;
    }

    private static Component describe(InstanceContainer world) {
        return Component.text("The height of your tower is " + height(world) + ".");
    }
}

// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.examples;

import cloud.spawnery.api.Spawnery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import net.kyori.adventure.text.Component;
import net.minestom.server.MinecraftServer;
import net.minestom.server.command.builder.Command;
import net.minestom.server.command.builder.arguments.ArgumentType;
import net.minestom.server.entity.Player;
import net.minestom.server.event.player.PlayerDisconnectEvent;

/**
 * The lobby's parties. After /party NAME, a player goes wherever NAME plays.
 *
 * <p>Spawnery does not store parties. It gets the list of players with each move.
 */
final class Parties {
    private final Map<UUID, UUID> leaders = new ConcurrentHashMap<>();

    Parties() {
        var name = ArgumentType.Word("leader");
        Command party = new Command("party");
        party.addSyntax((sender, context) -> {
            if (sender instanceof Player player) {
                follow(player, MinecraftServer.getConnectionManager().getOnlinePlayerByUsername(context.get(name)));
            }
        }, name);
        MinecraftServer.getCommandManager().register(party);
        MinecraftServer.getGlobalEventHandler().addListener(PlayerDisconnectEvent.class, event -> {
            UUID gone = event.getPlayer().getUuid();
            leaders.entrySet().removeIf(entry -> entry.getKey().equals(gone) || entry.getValue().equals(gone));
        });
    }

    private void follow(Player player, Player leader) {
        if (leader == null) {
            player.sendMessage(Component.text("That player is not in this lobby."));
        } else if (leader == player) {
            leaders.remove(player.getUuid());
            player.sendMessage(Component.text("You follow nobody."));
        } else {
            leaders.put(player.getUuid(), leader.getUuid());
            player.sendMessage(Component.text("You are in the party of " + leader.getUsername() + "."));
        }
    }

    /** Sends a player and their followers to one server. The proxies tell them if they must wait, or cannot follow. */
    CompletableFuture<Void> connect(Player player, String group, Map<String, String> labels) {
        List<UUID> party = new ArrayList<>(List.of(player.getUuid()));
        leaders.forEach((follower, leader) -> {
            if (leader.equals(player.getUuid())) {
                party.add(follower);
            }
        });
        if (party.size() == 1) {
            return Spawnery.api().connect(player.getUuid(), group, labels);
        }
        return Spawnery.api().connect(party, group, labels).thenAccept(move -> {});
    }
}

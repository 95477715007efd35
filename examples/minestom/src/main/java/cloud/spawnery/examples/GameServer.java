// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.examples;

import cloud.spawnery.api.Spawnery;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import net.kyori.adventure.text.Component;
import net.minestom.server.Auth;
import net.minestom.server.MinecraftServer;
import net.minestom.server.coordinate.Pos;
import net.minestom.server.entity.GameMode;
import net.minestom.server.entity.Player;
import net.minestom.server.event.player.AsyncPlayerConfigurationEvent;
import net.minestom.server.event.player.PlayerSpawnEvent;
import net.minestom.server.instance.InstanceContainer;
import net.minestom.server.instance.LightingChunk;
import net.minestom.server.instance.generator.Generator;
import net.minestom.server.timer.TaskSchedule;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Minestom server with one world that is part of a Spawnery network.
 *
 * <p>Written against Minestom/Minestom 2026.07.01-26.1.2 and 2026.08.28-26.2.
 */
final class GameServer {
    /** The height of the floor's surface. */
    static final int FLOOR = 64;

    static final Pos SPAWN = new Pos(0.5, FLOOR, 0.5);

    private static final Logger LOG = LoggerFactory.getLogger(GameServer.class);

    static {
        // Minestom reads its registries on one core. Meanwhile, another prepares what the first player
        // would wait for: the API's client, and the flight recorder, which Minestom's first event sets up.
        Thread.startVirtualThread(() -> {
            Spawnery.api();
            new jdk.jfr.Event() {}.commit();
        });
    }

    // The operator sets both variables in every server's container.
    private final String name = Settings.text("SPAWNERY_SERVER", "minestom");
    private final int port = Settings.number("SERVER_PORT", 25565, 0);

    private final MinecraftServer minestom = MinecraftServer.init(authentication());
    private final InstanceContainer world = MinecraftServer.getInstanceManager().createInstanceContainer();
    private final AtomicBoolean agentAnswers = new AtomicBoolean(true);

    GameServer(Generator terrain) {
        world.setChunkSupplier(LightingChunk::new);
        world.setGenerator(terrain);
        MinecraftServer.getGlobalEventHandler()
                .addListener(AsyncPlayerConfigurationEvent.class, event -> {
                    event.setSpawningInstance(world);
                    event.getPlayer().setRespawnPoint(SPAWN);
                })
                .addListener(PlayerSpawnEvent.class, event -> welcome(event.getPlayer()));
    }

    /** The operator sets ONLINE_MODE to true only if the game logs its players in. Otherwise the proxies sign their identity. */
    private static Auth authentication() {
        boolean online = Settings.text("ONLINE_MODE", "false").equalsIgnoreCase("true");
        return online ? new Auth.Online() : new Auth.Velocity(Settings.forwardingSecret());
    }

    InstanceContainer world() {
        return world;
    }

    /** Opens the port. Without a readiness gate, the agent then reports the server as Ready. */
    void start() {
        minestom.start(Settings.text("SERVER_IP", "0.0.0.0"), port);
        everySecond(this::reportPlayers);
        LOG.info("Minecraft {} listens on port {}", MinecraftServer.VERSION_NAME, MinecraftServer.getServer().getPort());
    }

    static void everySecond(Runnable task) {
        MinecraftServer.getSchedulerManager().scheduleTask(task, TaskSchedule.nextTick(), TaskSchedule.seconds(1));
    }

    private void welcome(Player player) {
        LOG.info("{} ({}) joined", player.getUsername(), player.getUuid());
        player.setGameMode(GameMode.ADVENTURE);
        player.sendMessage(Component.text("Welcome to " + name));
    }

    /** Minestom has no management protocol, so the server tells the agent who is online. */
    private void reportPlayers() {
        Map<UUID, String> players = world.getPlayers().stream()
                .collect(Collectors.toMap(Player::getUuid, Player::getUsername, (first, second) -> second));
        Spawnery.api().online(players).whenComplete((self, failure) -> {
            boolean answeredBefore = agentAnswers.getAndSet(failure == null);
            if (failure != null && answeredBefore) {
                LOG.warn("Cannot report the players to the agent: {}", failure.getMessage());
            }
        });
    }
}

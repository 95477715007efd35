// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.examples;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import net.kyori.adventure.text.Component;
import net.minestom.server.MinecraftServer;
import net.minestom.server.command.builder.Command;
import net.minestom.server.command.builder.arguments.ArgumentStringArray;
import net.minestom.server.command.builder.arguments.ArgumentType;
import net.minestom.server.coordinate.Vec;
import net.minestom.server.event.player.PlayerSpawnEvent;
import net.minestom.server.instance.InstanceContainer;
import net.minestom.server.instance.anvil.AnvilLoader;
import net.minestom.server.instance.block.Block;
import net.minestom.server.tag.Tag;
import net.minestom.server.world.DimensionType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server for a Persistent group. /write leaves a note in a block, and the next player reads it.
 *
 * <p>Written against AnvilLoader and ServerProcessImpl of Minestom/Minestom 2026.07.01-26.1.2.
 */
public final class Guestbook {
    private static final Logger LOG = LoggerFactory.getLogger(Guestbook.class);

    /** The working directory is /data, where the operator mounts the claim. */
    private static final Path FOLDER = Path.of("world");

    private static final Vec LECTERN = new Vec(2, GameServer.FLOOR, 2);
    private static final Tag<String> NOTE = Tag.String("note").defaultValue("nothing yet");

    private final InstanceContainer world;
    private final FileChannel lock;

    private Guestbook(InstanceContainer world, FileChannel lock) {
        this.world = world;
        this.lock = lock;
    }

    /**
     * Runs the server.
     *
     * @param args not used; the settings are environment variables
     * @throws IOException if the world cannot be opened, or another server uses it
     */
    public static void main(String[] args) throws IOException {
        FileChannel lock = lockWorld();
        GameServer server = new GameServer(
                unit -> unit.modifier().fillHeight(GameServer.FLOOR - 1, GameServer.FLOOR, Block.GRASS_BLOCK));
        new Guestbook(server.world(), lock).open();
        server.start();
    }

    /** Minestom does not lock a world, and two servers would damage it. */
    private static FileChannel lockWorld() throws IOException {
        Path path = Files.createDirectories(FOLDER).resolve("session.lock");
        FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (file.tryLock() == null) {
            throw new IOException("Another server uses the world in " + FOLDER.toAbsolutePath() + ". Stop it first.");
        }
        return file;
    }

    private void open() {
        world.setChunkLoader(new AnvilLoader(FOLDER, DimensionType.OVERWORLD.key()));
        world.loadChunk(LECTERN).join();
        // Minestom runs this task on SIGTERM. It never saves a world by itself.
        MinecraftServer.getSchedulerManager().buildShutdownTask(this::close);
        MinecraftServer.getGlobalEventHandler()
                .addListener(PlayerSpawnEvent.class, event -> event.getPlayer().sendMessage(read()));

        ArgumentStringArray words = ArgumentType.StringArray("note");
        Command write = new Command("write");
        write.addSyntax((sender, context) -> {
            world.setBlock(LECTERN, Block.LECTERN.withTag(NOTE, String.join(" ", context.get(words))));
            sender.sendMessage(read());
        }, words);
        MinecraftServer.getCommandManager().register(write);
    }

    private Component read() {
        return Component.text("The guestbook says: " + world.getBlock(LECTERN).getTag(NOTE));
    }

    private void close() {
        try (lock) {
            world.saveChunksToStorage().join();
            LOG.info("Saved {} chunks", world.getChunks().size());
        } catch (IOException failure) {
            LOG.warn("Cannot unlock the world: {}", failure.getMessage());
        }
    }
}

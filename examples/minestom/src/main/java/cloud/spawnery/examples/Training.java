// SPDX-License-Identifier: Apache-2.0

package cloud.spawnery.examples;

import com.sun.net.httpserver.HttpServer;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.UUID;
import java.util.zip.DataFormatException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import net.minestom.server.MinecraftServer;
import net.minestom.server.instance.Instance;
import net.minestom.server.network.ConnectionState;
import net.minestom.server.network.NetworkBuffer;
import net.minestom.server.network.packet.PacketReading;
import net.minestom.server.network.packet.PacketVanilla;
import net.minestom.server.network.packet.PacketWriting;
import net.minestom.server.network.packet.client.ClientPacket;
import net.minestom.server.network.packet.client.configuration.ClientFinishConfigurationPacket;
import net.minestom.server.network.packet.client.configuration.ClientSelectKnownPacksPacket;
import net.minestom.server.network.packet.client.handshake.ClientHandshakePacket;
import net.minestom.server.network.packet.client.login.ClientLoginAcknowledgedPacket;
import net.minestom.server.network.packet.client.login.ClientLoginPluginResponsePacket;
import net.minestom.server.network.packet.client.login.ClientLoginStartPacket;
import net.minestom.server.network.packet.client.status.StatusRequestPacket;
import net.minestom.server.network.packet.server.ServerPacket;
import net.minestom.server.network.packet.server.configuration.FinishConfigurationPacket;
import net.minestom.server.network.packet.server.configuration.SelectKnownPacksPacket;
import net.minestom.server.network.packet.server.login.LoginPluginRequestPacket;
import net.minestom.server.network.packet.server.login.LoginSuccessPacket;
import net.minestom.server.network.packet.server.login.SetCompressionPacket;
import net.minestom.server.network.packet.server.play.SystemChatPacket;
import net.minestom.server.network.packet.server.status.ResponsePacket;
import net.minestom.server.network.player.GameProfile;

/**
 * The run from which Java makes the image's AOT cache. It does what the first player waits for: it starts a
 * server, loads a saved chunk, pings like the agent, and joins like a proxy.
 *
 * <p>Written against PacketReading, PacketWriting and LoginListener of Minestom/Minestom df979d6.
 */
public final class Training implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 120_000;

    private final Socket socket = new Socket(HOST, MinecraftServer.getServer().getPort());
    private final NetworkBuffer received = NetworkBuffer.resizableBuffer(1 << 22, MinecraftServer.process());
    private ConnectionState state = ConnectionState.HANDSHAKE;
    private int compressionThreshold;

    private Training(ClientHandshakePacket.Intent intent) throws IOException {
        socket.setSoTimeout(TIMEOUT_MILLIS);
        send(new ClientHandshakePacket(MinecraftServer.PROTOCOL_VERSION, HOST, socket.getPort(), intent));
    }

    /**
     * Runs the training in the working directory, and exits.
     *
     * @param args not used
     * @throws Exception if a step fails
     */
    public static void main(String[] args) throws Exception {
        // The server's threads would keep a failed build waiting.
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            System.exit(1);
        });
        // This stand-in for the agent refuses every request, which trains the HTTP client well enough.
        HttpServer agent = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        agent.start();
        System.setProperty("spawnery.api", "http://" + HOST + ":" + agent.getAddress().getPort());
        Guestbook.main(args);
        for (Instance world : MinecraftServer.getInstanceManager().getInstances()) {
            world.saveChunksToStorage().join();
            world.unloadChunk(0, 0);
            world.loadChunk(0, 0).join();
        }
        try (Training client = new Training(ClientHandshakePacket.Intent.STATUS)) {
            client.send(new StatusRequestPacket());
            client.await(ResponsePacket.class);
        }
        try (Training client = new Training(ClientHandshakePacket.Intent.LOGIN)) {
            client.join(new GameProfile(UUID.randomUUID(), "Training"));
        }
        System.exit(0);
    }

    private void join(GameProfile player) throws IOException, DataFormatException, GeneralSecurityException {
        send(new ClientLoginStartPacket(player.name(), player.uuid()));
        send(new ClientLoginPluginResponsePacket(await(LoginPluginRequestPacket.class).messageId(), forward(player)));
        await(LoginSuccessPacket.class);
        send(new ClientLoginAcknowledgedPacket());
        send(new ClientSelectKnownPacksPacket(await(SelectKnownPacksPacket.class).entries()));
        await(FinishConfigurationPacket.class);
        send(new ClientFinishConfigurationPacket());
        await(SystemChatPacket.class);
    }

    /** Returns the player's signed identity, in version 1 of Velocity's forwarding. */
    private static byte[] forward(GameProfile player) throws GeneralSecurityException {
        byte[] identity = NetworkBuffer.makeArray(buffer -> {
            buffer.write(NetworkBuffer.VAR_INT, 1);
            buffer.write(NetworkBuffer.STRING, HOST);
            buffer.write(GameProfile.SERIALIZER, player);
        });
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(Settings.forwardingSecret().getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
        return NetworkBuffer.makeArray(buffer -> {
            buffer.write(NetworkBuffer.RAW_BYTES, mac.doFinal(identity));
            buffer.write(NetworkBuffer.RAW_BYTES, identity);
        });
    }

    private void send(ClientPacket packet) throws IOException {
        NetworkBuffer frame = PacketWriting.allocateTrimmedPacket(state, packet, compressionThreshold);
        socket.getOutputStream().write(frame.read(NetworkBuffer.RAW_BYTES));
        state = PacketVanilla.nextClientState(packet, state);
    }

    private <T> T await(Class<T> type) throws IOException, DataFormatException {
        while (true) {
            ServerPacket packet = receive();
            if (packet instanceof SetCompressionPacket compression) {
                compressionThreshold = compression.threshold();
            } else if (type.isInstance(packet)) {
                return type.cast(packet);
            }
        }
    }

    private ServerPacket receive() throws IOException, DataFormatException {
        while (true) {
            if (PacketReading.readServer(received, state, compressionThreshold > 0)
                    instanceof PacketReading.Result.Success<ServerPacket> read) {
                return read.packets().getFirst().packet();
            }
            byte[] more = socket.getInputStream().readNBytes(Math.max(1, socket.getInputStream().available()));
            if (more.length == 0) {
                throw new EOFException("The server closed the connection in the state " + state);
            }
            received.write(NetworkBuffer.RAW_BYTES, more);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}

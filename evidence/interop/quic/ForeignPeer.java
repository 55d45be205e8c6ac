import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.encoding.Varint;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Another implementation, which listens at a port on loopback.
 *
 * @param dialer empty if the peer only accepts connections
 * @param protocol a protocol in which the peer echoes each request
 * @param framing turns a payload into a request of that protocol
 */
record ForeignPeer(int port, Optional<Dialer> dialer, String protocol, UnaryOperator<byte[]> framing) {
    /** Kubo forwards only protocols whose names begin with /x/. */
    private static final String ECHO = "/x/echo";

    private ForeignPeer(int port, String protocol, Dialer dialer) {
        this(port, Optional.of(dialer), protocol, UnaryOperator.identity());
    }

    interface Dialer {
        void dial(Multiaddr address) throws Exception;
    }

    static Multiaddr address(int port) {
        return Multiaddr.parse("/ip4/127.0.0.1/udp/" + port + "/quic-v1");
    }

    /** Uses the running daemon of IPFS_PATH. */
    static ForeignPeer kubo() throws Exception {
        ServerSocket echo = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    Socket socket = echo.accept();
                    Thread.startVirtualThread(() -> echo(socket));
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
        run("ipfs", "p2p", "listen", ECHO, "/ip4/127.0.0.1/tcp/" + echo.getLocalPort());
        return new ForeignPeer(4001, ECHO, address -> run("ipfs", "swarm", "connect", address.toString()));
    }

    private static void echo(Socket socket) {
        try (socket) {
            // Nagle's algorithm would hold the end of an echo until a delayed acknowledgment, 40 ms later.
            socket.setTcpNoDelay(true);
            socket.getInputStream().transferTo(socket.getOutputStream());
        } catch (IOException reset) {
            // The scenario reports the missing data.
        }
    }

    private static void run(String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes());
        if (process.waitFor() != 0) {
            throw new IOException(output);
        }
    }

    static ForeignPeer jsLibp2p(String script) throws IOException {
        Process node = new ProcessBuilder("node", script, "{\"quiet\":true,\"listen\":[\"" + address(4002) + "\"]}")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(node::destroy));
        BufferedReader reports = node.inputReader();
        reports.readLine();
        Thread.ofPlatform().daemon().start(() ->
                reports.lines().filter(line -> line.contains("\"failed\"")).forEach(System.out::println));
        return new ForeignPeer(4002, "/echo/1.0.0", address ->
                node.outputWriter().append("{\"command\":\"dial\",\"addr\":\"" + address + "\"}\n").flush());
    }

    /**
     * Uses the running Homestar, which embeds libp2p-quic 0.10.2. Its Kademlia server echoes PUT_VALUE requests of up to 10 MiB. It cannot
     * dial QUIC, because its DNS transport for TCP comes first and claims every address.
     */
    static ForeignPeer homestar() {
        return new ForeignPeer(4003, Optional.empty(), "/ipfs/kad/1.0.0", ForeignPeer::putValue);
    }

    /** Encodes a request with only the fields that rust-libp2p writes in its response, so that the two are identical. */
    private static byte[] putValue(byte[] value) {
        ProtoWriter record = new ProtoWriter().text(1, "echo").bytes(2, value);
        byte[] message = new ProtoWriter().text(2, "echo").message(3, record).toArray();
        byte[] length = Varint.encode(message.length);
        return ByteBuffer.allocate(length.length + message.length).put(length).put(message).array();
    }

    /** Starts {@link ReleasePeer} with a command that lacks only its argument. It ends with this process. */
    static ForeignPeer release(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().add(address(0).toString());
        Process java = builder.start();
        int port = Integer.parseInt(java.inputReader().readLine());
        return new ForeignPeer(port, ECHO, address -> java.outputWriter().append(address + "\n").flush());
    }
}

import dev.starling.encoding.Multiaddr;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** Another implementation, which listens at a port on loopback and serves {@link #ECHO}. */
record ForeignPeer(int port, Dialer dialer) {
    /** The names of the echo protocol. Kubo forwards only names that begin with /x/. */
    static final String[] ECHO = {"/x/echo", "/echo/1.0.0"};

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
        run("ipfs", "p2p", "listen", ECHO[0], "/ip4/127.0.0.1/tcp/" + echo.getLocalPort());
        return new ForeignPeer(4001, address -> run("ipfs", "swarm", "connect", address.toString()));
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
        return new ForeignPeer(4002, address ->
                node.outputWriter().append("{\"command\":\"dial\",\"addr\":\"" + address + "\"}\n").flush());
    }

    /** Starts {@link ReleasePeer} with a command that lacks only its argument. It ends with this process. */
    static ForeignPeer release(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().add(address(0).toString());
        Process java = builder.start();
        int port = Integer.parseInt(java.inputReader().readLine());
        return new ForeignPeer(port, address -> java.outputWriter().append(address + "\n").flush());
    }
}

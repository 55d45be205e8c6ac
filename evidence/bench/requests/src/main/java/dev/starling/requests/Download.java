package dev.starling.requests;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * A program of {@code evidence/bench/plain-jvm}: {@code SECURITY ADDRESS [MEBIBYTES…]}. Without sizes, it listens and prints its address.
 * With sizes, it downloads each on a new stream, and prints the seconds that this has taken.
 */
public final class Download {
    private static final String PROTOCOL = "/download/1.0.0";
    private static final int BLOCK_BYTES = 64 << 10;
    private static final int REQUEST_BYTES_MAX = 20;

    private Download() {}

    public static void main(String[] arguments) throws IOException {
        List<String> security = List.of(arguments[0]);
        try (World world = RealWorld.open()) {
            if (arguments.length == 2) {
                Peer server = world.peer(options -> options.security(security).listen(arguments[1]));
                server.handle(PROTOCOL, Download::send);
                System.out.println(server.addresses().getFirst());
                world.awaitClose();
                return;
            }
            Connection connection = world.peer(options -> options.security(security))
                    .connect(Multiaddr.parse(arguments[1]), Echo.TIMEOUT);
            for (int i = 2; i < arguments.length; i++) {
                long startNs = System.nanoTime();
                receive(connection, Long.parseLong(arguments[i]) << 20);
                System.out.println((System.nanoTime() - startNs) / 1e9);
            }
        }
    }

    private static void send(Stream stream) {
        byte[] block = new byte[BLOCK_BYTES];
        long bytes = Long.parseLong(new String(stream.readAll(REQUEST_BYTES_MAX), US_ASCII));
        for (long sent = 0; sent < bytes; sent += block.length) {
            stream.write(block);
        }
    }

    private static void receive(Connection connection, long bytes) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        long received = 0;
        try (Stream stream = connection.open(PROTOCOL)) {
            stream.write(Long.toString(bytes).getBytes(US_ASCII));
            stream.closeWrite();
            InputStream in = stream.input();
            for (int count = in.read(block); count >= 0; count = in.read(block)) {
                received += count;
            }
        }
        if (received != bytes) {
            throw new IOException("received " + received + " of " + bytes + " bytes");
        }
    }
}

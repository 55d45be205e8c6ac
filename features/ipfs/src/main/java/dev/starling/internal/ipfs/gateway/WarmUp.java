package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.ipfs.ipld.Blocks;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Sends a gateway requests, so that the JVM has compiled its code before the user's first one. The content is inside its CID, so nothing is
 * fetched or cached. Such content needs no verification, so blocks of zeros are hashed in its place.
 */
final class WarmUp {
    private static final int TIMEOUT_MS = 5000;
    /** The JVM compiles a method after a few hundred calls. */
    private static final int CONNECTIONS = 40;

    private static final int REQUESTS_PER_CONNECTION = 16;
    private static final int HASHED_BYTES_PER_CONNECTION = 256 << 10;

    /** A dag-pb directory whose entry {@code a.txt} is a file of two raw blocks, {@code a} and {@code b}, all with identity hashes. */
    static final Cid SITE = Cid.v1(
            Cid.DAG_PB,
            new Multihash(
                    Multihash.IDENTITY,
                    Bytes.fromHex("1229" + "0a20" + "0170001c" + "12070a050155000161" + "12070a050155000162"
                            + "0a080802180220012001" + "1205612e747874" + "0a020801")));

    private static final List<String> OTHER_PATHS = List.of("/a.txt?filename=a", "/", "?format=raw");

    private WarmUp() {}

    static void run(InetSocketAddress gateway) throws IOException {
        String file = request("/a.txt", "127.0.0.1", "keep-alive");
        ByteBuffer block = ByteBuffer.allocate(HASHED_BYTES_PER_CONNECTION);
        for (int round = 0; round < CONNECTIONS; round++) {
            var unused = Blocks.sha256(block);
            String other = request(
                    OTHER_PATHS.get(round % OTHER_PATHS.size()), round % 2 == 0 ? "127.0.0.1" : "localhost", "close");
            try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                socket.connect(gateway, TIMEOUT_MS);
                socket.setSoTimeout(TIMEOUT_MS);
                socket.getOutputStream()
                        .write(Bytes.utf8(file.repeat(REQUESTS_PER_CONNECTION - 1) + other)
                                .backingArray());
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        }
    }

    private static String request(String path, String host, String connection) {
        return "GET /ipfs/" + SITE + path + " HTTP/1.1\r\nHost: " + host + "\r\nAccept: */*\r\nConnection: "
                + connection + "\r\n\r\n";
    }
}

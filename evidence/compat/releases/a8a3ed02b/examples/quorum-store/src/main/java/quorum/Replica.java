package quorum;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Stores the latest version that it has received of each key, in one file. Replicas do not communicate with each other. */
public final class Replica {
    /** Takes a key, and returns its {@link Versioned} value. */
    static final RpcMethod<String, String> QUERY = RpcMethod.of("/quorum/query/1.0.0", RpcCodec.text(), RpcCodec.text());
    /** Takes a key and a {@link Versioned} value, and returns when that version or a later one is durable. */
    static final RpcMethod<String, String> STORE = RpcMethod.of("/quorum/store/1.0.0", RpcCodec.text(), RpcCodec.text());

    private final Path file;
    private Map<String, Versioned> values = new TreeMap<>();

    /** Recovers the values from the folder. */
    public Replica(Path folder) throws IOException {
        file = folder.resolve("values");
        try {
            for (String line : Files.readAllLines(file)) {
                String[] fields = line.split(" ", 2);
                values.put(fields[0], Versioned.decode(fields[1]));
            }
        } catch (NoSuchFileException firstStart) {
            return;
        }
        // The previous process may have ended before its last change was durable.
        save(values);
    }

    /** Serves these clients, and does not block. */
    public void start(Peer peer, List<PeerId> clients) {
        QUERY.serve(peer, clients::contains, (key, call) -> query(key).encode());
        STORE.serve(peer, clients::contains, (request, call) -> {
            String[] fields = request.split(" ", 2);
            store(fields[0], Versioned.decode(fields[1]));
            return "stored";
        });
    }

    private synchronized Versioned query(String key) {
        return values.getOrDefault(key, Versioned.INITIAL);
    }

    private synchronized void store(String key, Versioned offered) {
        if (Versioned.ORDER.compare(offered, query(key)) <= 0) {
            return;
        }
        Map<String, Versioned> updated = new TreeMap<>(values);
        updated.put(key, offered);
        try {
            save(updated);
        } catch (IOException e) {
            throw new RpcException("storage", "the value cannot be stored: " + e.getMessage());
        }
        values = updated;
    }

    private void save(Map<String, Versioned> content) throws IOException {
        StringBuilder text = new StringBuilder();
        content.forEach((key, value) -> text.append(key + " " + value.encode() + "\n"));
        Path temporary = file.resolveSibling("values.new");
        Files.deleteIfExists(temporary);
        Files.writeString(temporary, text);
        sync(temporary, WRITE);
        Files.move(temporary, file, ATOMIC_MOVE);
        sync(file.getParent(), READ);
    }

    private static void sync(Path path, OpenOption mode) throws IOException {
        try (FileChannel channel = FileChannel.open(path, mode)) {
            channel.force(true);
        }
    }
}

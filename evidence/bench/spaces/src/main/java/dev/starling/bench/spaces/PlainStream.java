package dev.starling.bench.spaces;

import static dev.starling.bench.spaces.Subject.require;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.starling.peer.Connection;
import dev.starling.peer.Stream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Sends a file on one stream, with only the connection's encryption. Unless {@code fetchFile} has {@code keeping}, it sends as many bytes
 * from memory, and discards them. The reference is the file's size.
 */
final class PlainStream implements Subject {
    private static final String FROM_DISK = "/file/1.0.0";
    private static final String FROM_MEMORY = "/bytes/1.0.0";
    private static final int BLOCK_BYTES = 64 << 10;

    private @Nullable Device device;
    private @Nullable Connection connection;

    @Override
    public Map<String, ?> execute(String command, JsonNode arguments) throws IOException {
        switch (command) {
            case "open" -> {
                device = new Device(arguments);
                return device.describe();
            }
            case "addFile" -> {
                return Map.of(
                        "reference", offer(Path.of(arguments.required("path").asString())));
            }
            case "create", "invite" -> {}
            case "join" -> connection = device().connect(arguments);
            case "fetchFile" ->
                fetch(
                        arguments.required("reference").asLong(),
                        arguments.required("keeping").asBoolean());
            case "saveFile" ->
                Files.move(copy(), Path.of(arguments.required("path").asString()));
            case "close" -> device().close();
            default -> throw new IllegalArgumentException("unknown command: " + command);
        }
        return Map.of();
    }

    private long offer(Path path) throws IOException {
        long size = Files.size(path);
        byte[] block = new byte[BLOCK_BYTES];
        device().peer().handle(FROM_MEMORY, stream -> {
            for (long sent = 0; sent < size; sent += BLOCK_BYTES) {
                stream.write(block);
            }
        });
        device().peer().handle(FROM_DISK, stream -> {
            try (InputStream in = Files.newInputStream(path)) {
                while (in.readNBytes(block, 0, BLOCK_BYTES) == BLOCK_BYTES) {
                    stream.write(block);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return size;
    }

    private void fetch(long size, boolean keeping) throws IOException {
        byte[] block = new byte[BLOCK_BYTES];
        long received = 0;
        try (Stream stream = Objects.requireNonNull(connection).open(keeping ? FROM_DISK : FROM_MEMORY);
                FileChannel out = FileChannel.open(copy(), CREATE_NEW, WRITE)) {
            InputStream in = stream.input();
            for (int count = in.read(block); count >= 0; count = in.read(block)) {
                received += count;
                for (ByteBuffer rest = ByteBuffer.wrap(block, 0, count); keeping && rest.hasRemaining(); ) {
                    out.write(rest);
                }
            }
            out.force(/* metaData= */ true);
        }
        require(received == size, "received " + received + " of " + size + " bytes");
    }

    private Path copy() {
        return device().folder().resolve("copy");
    }

    private Device device() {
        return Objects.requireNonNull(device, "no folder is open");
    }
}

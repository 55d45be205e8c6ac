package dev.starling.internal.junit.agent;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.starling.internal.junit.threads.JdkMembers;
import dev.starling.internal.junit.threads.ThreadScope;
import java.io.FileDescriptor;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.SyncFailedException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Backs the file streams of {@code java.io} with a channel of the simulated disk. Their real descriptor stays invalid. */
final class FileStreamHooks {
    private static final String INPUT = "java/io/FileInputStream";
    private static final String OUTPUT = "java/io/FileOutputStream";
    private static final String RANDOM = "java/io/RandomAccessFile";

    /** The bits of the private mode of {@code RandomAccessFile}. */
    private static final int READ_WRITE = 2;

    private static final int SYNCHRONOUS = 4 | 8;

    private interface Operation {
        @Nullable
        Object apply(FileChannel channel, Call call) throws IOException;
    }

    private FileStreamHooks() {}

    static List<Hook> all() {
        List<Hook> hooks = new ArrayList<>(List.of(
                open(INPUT, call -> Set.of(READ)),
                open(OUTPUT, call -> Set.of(CREATE, WRITE, (boolean) call.argument(1) ? APPEND : TRUNCATE_EXISTING)),
                open(RANDOM, call -> randomAccessOptions((int) call.argument(1))),
                stream(INPUT, "read(", FileStreamHooks::read),
                stream(
                        INPUT,
                        "readAllBytes(",
                        (channel, call) -> Channels.newInputStream(channel).readAllBytes()),
                stream(
                        INPUT,
                        "readNBytes(I)",
                        (channel, call) -> Channels.newInputStream(channel).readNBytes((int) call.argument(0))),
                stream(
                        INPUT,
                        "transferTo(",
                        (channel, call) ->
                                Channels.newInputStream(channel).transferTo((OutputStream) call.argument(0))),
                stream(INPUT, "skip(", FileStreamHooks::skip),
                stream(
                        INPUT,
                        "available(",
                        (channel, call) -> Math.clamp(channel.size() - channel.position(), 0, Integer.MAX_VALUE)),
                stream(OUTPUT, "write(", FileStreamHooks::write),
                stream(RANDOM, "read()", FileStreamHooks::read),
                stream(RANDOM, "readBytes(", FileStreamHooks::read),
                stream(RANDOM, "write(I)", FileStreamHooks::write),
                stream(RANDOM, "writeBytes([", FileStreamHooks::write),
                stream(RANDOM, "length(", (channel, call) -> channel.size()),
                stream(RANDOM, "setLength(", FileStreamHooks::setLength),
                stream(
                        RANDOM,
                        "seek(",
                        (channel, call) ->
                                (long) call.argument(0) < 0 ? null : channel.position((long) call.argument(0))),
                BridgeMethod.FILE_POINTER.hook((threads, call) -> {
                    FileChannel channel = threads.openFiles().get(descriptor(call.argument(0)));
                    return channel == null ? null : (Object) channel.position();
                }),
                stream("java/io/FileDescriptor", "sync(", (channel, call) -> sync(channel))));
        for (String owner : List.of(INPUT, OUTPUT, RANDOM)) {
            hooks.add(stream(owner, "getChannel(", (channel, call) -> channel));
            hooks.add(Hook.withThreads(owner, "close(", FileStreamHooks::close));
        }
        return hooks;
    }

    private static Object descriptor(Object file) {
        return file instanceof FileDescriptor ? file : Objects.requireNonNull(JdkMembers.get(file, "fd"));
    }

    private static Set<OpenOption> randomAccessOptions(int mode) {
        if ((mode & READ_WRITE) == 0) {
            return Set.of(READ);
        }
        return (mode & SYNCHRONOUS) == 0 ? Set.of(READ, WRITE, CREATE) : Set.of(READ, WRITE, CREATE, SYNC);
    }

    private static Hook open(String owner, Function<Call, Set<OpenOption>> options) {
        return Hook.withThreads(owner, "open(", (threads, call) -> {
            Path path = FileNameHooks.resolve(threads, call.argument(0));
            if (path == null) {
                return null;
            }
            if (Files.isDirectory(path)) {
                throw new FileNotFoundException(path + " (Is a directory)");
            }
            try {
                threads.openFiles().put(descriptor(call.receiver()), FileChannel.open(path, options.apply(call)));
            } catch (IOException e) {
                throw new FileNotFoundException(path + " (" + e + ")").initCause(e);
            }
            return Hook.DONE;
        });
    }

    private static Hook stream(String owner, String method, Operation operation) {
        return Hook.withThreads(owner, method, (threads, call) -> {
            FileChannel channel =
                    threads.openFiles().isEmpty() ? null : threads.openFiles().get(descriptor(call.receiver()));
            try {
                return channel == null ? null : operation.apply(channel, call);
            } catch (NonWritableChannelException e) {
                throw new IOException("Bad file descriptor", e);
            }
        });
    }

    /** The JDK's own method then marks the stream as closed. */
    private static @Nullable Object close(ThreadScope threads, Call call) throws IOException {
        FileChannel channel = threads.openFiles().remove(descriptor(call.receiver()));
        if (channel != null) {
            channel.close();
        }
        return null;
    }

    /** Wraps the arguments of a call, which are an array or a part of one. */
    private static ByteBuffer buffer(Call call) {
        byte[] bytes = (byte[]) call.argument(0);
        return call.arguments().length == 1
                ? ByteBuffer.wrap(bytes)
                : ByteBuffer.wrap(bytes, (int) call.argument(1), (int) call.argument(2));
    }

    private static int read(FileChannel channel, Call call) throws IOException {
        if (call.arguments().length == 0) {
            ByteBuffer one = ByteBuffer.allocate(1);
            return channel.read(one) < 1 ? -1 : Byte.toUnsignedInt(one.get(0));
        }
        ByteBuffer buffer = buffer(call);
        return buffer.hasRemaining() ? channel.read(buffer) : 0;
    }

    private static long skip(FileChannel channel, Call call) throws IOException {
        long count = (long) call.argument(0);
        if (channel.position() + count < 0) {
            throw new IOException("Invalid argument");
        }
        channel.position(channel.position() + count);
        return count;
    }

    private static Object write(FileChannel channel, Call call) throws IOException {
        ByteBuffer buffer = call.argument(0) instanceof Integer value
                ? ByteBuffer.wrap(new byte[] {value.byteValue()})
                : buffer(call);
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
        return Hook.DONE;
    }

    private static Object setLength(FileChannel channel, Call call) throws IOException {
        long length = (long) call.argument(0);
        if (length > channel.size()) {
            channel.write(ByteBuffer.allocate(1), length - 1);
        }
        return channel.truncate(length);
    }

    private static Object sync(FileChannel channel) throws IOException {
        try {
            channel.force(true);
            return Hook.DONE;
        } catch (IOException e) {
            SyncFailedException failed = new SyncFailedException("sync failed");
            failed.initCause(e);
            throw failed;
        }
    }
}

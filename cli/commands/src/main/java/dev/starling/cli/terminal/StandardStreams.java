package dev.starling.cli.terminal;

import dev.starling.internal.host.platform.Platform;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/**
 * The standard streams of the process. They block even if the parent has set {@code O_NONBLOCK}, where the JDK's file streams fail
 * without reporting how much they have written. The flag itself is shared with the parent, so it is left unchanged.
 */
public final class StandardStreams {
    /** Windows has no such flag, and an interrupt cannot end a channel's read there. */
    private static final boolean WINDOWS = !Platform.current().hasPosixDescriptors();

    private StandardStreams() {}

    public static InputStream in() {
        FileInputStream file = new FileInputStream(FileDescriptor.in);
        return WINDOWS ? file : new In(file);
    }

    /** Returns stdout. Closing it signals the end to its reader while the process continues. */
    public static OutputStream out() {
        return WINDOWS ? new FileOutputStream(FileDescriptor.out) : new Out(FileDescriptor.out, Descriptors.STDOUT);
    }

    public static OutputStream err() {
        return WINDOWS ? new FileOutputStream(FileDescriptor.err) : new Out(FileDescriptor.err, Descriptors.STDERR);
    }

    private static final class In extends FilterInputStream {
        private final BlockingTransfer transfer = new BlockingTransfer(() -> channel()::read, Descriptors::awaitInput);

        In(FileInputStream file) {
            super(file);
        }

        private static FileChannel channel() {
            return new FileInputStream(FileDescriptor.in) {
                @Override
                public void close() {
                    // An interrupt closes the channel, which must not close the descriptor.
                }
            }.getChannel();
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return length == 0 ? 0 : transfer.some(ByteBuffer.wrap(into, offset, length));
        }
    }

    private static final class Out extends OutputStream {
        private final FileDescriptor descriptor;
        private final int number;
        private final BlockingTransfer transfer;

        Out(FileDescriptor descriptor, int number) {
            this.descriptor = descriptor;
            this.number = number;
            transfer = new BlockingTransfer(() -> channel(descriptor)::write, () -> Descriptors.awaitOutput(number));
        }

        private static FileChannel channel(FileDescriptor descriptor) {
            return new FileOutputStream(descriptor) {
                @Override
                public void close() {
                    // An interrupt closes the channel, which must not close the descriptor.
                }
            }.getChannel();
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) throws IOException {
            for (int done = 0; done < length; ) {
                done += transfer.some(ByteBuffer.wrap(from, offset + done, length - done));
            }
        }

        /** The JDK puts /dev/null in the place of a standard descriptor, so no later file takes its number. */
        @Override
        public void close() throws IOException {
            Descriptors.shutDownIfSharedWithStdin(number);
            new FileOutputStream(descriptor).close();
        }
    }
}

package dev.starling.cli.frame;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * The line of a terminal that shows progress. All other output passes through streams that erase it first, so commands print without regard
 * to it. It does nothing if stderr is not a terminal. Thread-safe.
 */
public final class StatusLine {
    private static final String ERASE = "\r\u001b[2K";
    /** A line that has wrapped cannot be erased, and some terminals wrap as soon as the 80th column is filled. */
    private static final int COLUMNS_MAX = 79;

    private final OutputStream err;
    private final boolean enabled;
    private boolean shown;
    /** Whether the cursor follows other text, such as a prompt, which the status must not overwrite. */
    private boolean midLine;

    StatusLine(OutputStream err, boolean errIsTerminal) {
        this.err = err;
        enabled = errIsTerminal;
    }

    /** Replaces the status. The text is escaped, and shortened to fit. */
    public synchronized void show(String text) {
        if (enabled && !midLine) {
            shown = true;
            print(ERASE + fit(TerminalText.inline(text)));
        }
    }

    /** Erases the status. Call this when an activity ends and no output follows. */
    public synchronized void erase() {
        if (shown) {
            shown = false;
            print(ERASE);
        }
    }

    /** Records that the user has answered a prompt, so that the terminal's echo has begun a new line. */
    public synchronized void promptAnswered() {
        midLine = false;
    }

    /** Wraps a stream that writes to the terminal. */
    public OutputStream wrapTerminal(OutputStream terminal) {
        return enabled ? new ErasingStream(terminal, /* direct= */ true) : terminal;
    }

    /** Wraps a pipe, whose reader may copy the text to the terminal. */
    OutputStream wrapPipe(OutputStream pipe) {
        return enabled ? new ErasingStream(pipe, /* direct= */ false) : pipe;
    }

    private void print(String text) {
        try {
            err.write(text.getBytes(StandardCharsets.UTF_8));
            err.flush();
        } catch (IOException ignored) {
            // There is nowhere left to report this.
        }
    }

    private static String fit(String text) {
        int columns = 0;
        int cut = 0;
        for (int c : text.codePoints().toArray()) {
            columns += columnsAtMost(c);
            cut += columns < COLUMNS_MAX ? Character.charCount(c) : 0;
        }
        return columns <= COLUMNS_MAX ? text : text.substring(0, cut) + "…";
    }

    /**
     * Unicode has no wide character before the Hangul Jamo or in its general punctuation. JLine knows the exact widths,
     * but the launcher gives its jars only to some commands.
     */
    private static int columnsAtMost(int codePoint) {
        return codePoint < 0x1100 || (codePoint >= 0x2000 && codePoint <= 0x206f) ? 1 : 2;
    }

    private final class ErasingStream extends OutputStream {
        private final OutputStream target;
        private final boolean direct;

        ErasingStream(OutputStream target, boolean direct) {
            this.target = target;
            this.direct = direct;
        }

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0) {
                return;
            }
            if (!direct) {
                // A stalled reader must not block stderr, so this write does not hold the lock.
                erase();
                target.write(bytes, offset, length);
                return;
            }
            synchronized (StatusLine.this) {
                erase();
                midLine = bytes[offset + length - 1] != '\n';
                target.write(bytes, offset, length);
            }
        }

        @Override
        public void flush() throws IOException {
            target.flush();
        }

        @Override
        public void close() throws IOException {
            target.close();
        }
    }
}

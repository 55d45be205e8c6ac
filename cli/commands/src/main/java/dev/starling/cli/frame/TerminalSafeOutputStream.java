package dev.starling.cli.frame;

import dev.starling.cli.terminal.Utf8OutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Makes a remote peer's bytes safe for a terminal. Control characters become visible escapes as in
 * {@link TerminalText}, and invalid UTF-8 becomes U+FFFD. A character may be split across writes.
 */
public final class TerminalSafeOutputStream extends Utf8OutputStream {
    public TerminalSafeOutputStream(OutputStream terminal) {
        super(terminal, StandardCharsets.UTF_8, TerminalText::block);
    }
}

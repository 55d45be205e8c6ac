package dev.starling.cli.terminal;

import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.store.lines.Utf8InputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/**
 * The process's standard streams as the operating system sees them. Confirmations and the escaping of remote text depend on whether they are
 * terminals, so the program finds that out itself, however it was started.
 */
public enum StandardDescriptor {
    IN(0, "stdin.encoding"),
    OUT(1, "stdout.encoding"),
    ERR(2, "stderr.encoding");

    private static final int FILE_TYPE_MASK = 0xf000;
    private static final int CHARACTER_DEVICE = 0x2000;

    private final int number;
    private final String encodingProperty;

    StandardDescriptor(int number, String encodingProperty) {
        this.number = number;
        this.encodingProperty = encodingProperty;
    }

    /** Returns whether this stream is a terminal. The file system answers the usual cases, because a native call delays the start. */
    public boolean isTerminal() {
        if (!Platform.current().hasPosixDescriptors()) {
            return NativeTerminal.prepareWindowsConsole(number);
        }
        String name = fileName();
        if (name.startsWith("/dev/pts/")) {
            return true;
        }
        return !name.equals("/dev/null") && mayBeCharacterDevice() && NativeTerminal.isatty(number);
    }

    private boolean mayBeCharacterDevice() {
        try {
            return ((Integer) Files.getAttribute(Path.of("/dev/fd", Integer.toString(number)), "unix:mode")
                            & FILE_TYPE_MASK)
                    == CHARACTER_DEVICE;
        } catch (IOException | UnsupportedOperationException unknown) {
            return true;
        }
    }

    /** Returns the name of the open file on Linux, and an empty string elsewhere. */
    private String fileName() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd", Integer.toString(number)))
                    .toString();
        } catch (IOException unknown) {
            return "";
        }
    }

    /** Returns the encoding of a terminal on this stream. ASCII only means that no locale is installed, so it counts as UTF-8. */
    public Charset terminalEncoding() {
        Charset charset = Charset.forName(System.getProperty(encodingProperty, "UTF-8"), StandardCharsets.UTF_8);
        return charset.equals(StandardCharsets.US_ASCII) ? StandardCharsets.UTF_8 : charset;
    }

    private boolean needsConversion() {
        return !terminalEncoding().equals(StandardCharsets.UTF_8) && isTerminal();
    }

    /** Returns a stream that delivers a terminal's input as UTF-8. The bytes of a pipe or a file stay as they are. */
    public InputStream reading(InputStream raw) {
        // If the stream was closed, its descriptor belongs to the first file that the JVM has opened.
        if (fileName()
                .equals(Path.of(System.getProperty("java.home", ""), "lib", "modules")
                        .toString())) {
            return InputStream.nullInputStream();
        }
        return needsConversion() ? new Utf8InputStream(new InputStreamReader(raw, terminalEncoding())) : raw;
    }

    /** Returns a stream that shows UTF-8 correctly on a terminal. The bytes for a pipe or a file stay as they are. */
    public OutputStream writing(OutputStream raw) {
        return needsConversion() ? new Utf8OutputStream(raw, terminalEncoding(), UnaryOperator.identity()) : raw;
    }
}

package dev.starling.study.testbed;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * An output file that is truncated at the first write, so that a run that fails to start keeps the previous run's file. It is opened at
 * once, which reports an unwritable path early. This class is thread-safe.
 */
final class DeferredFile extends OutputStream {
    private final Path path;
    private final OutputStream out;
    private boolean begun;

    DeferredFile(Path path) throws IOException {
        this.path = path;
        out = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** Returns a new UTF-8 writer, which closes this file when it is closed. */
    BufferedWriter writer() {
        return new BufferedWriter(new OutputStreamWriter(this, StandardCharsets.UTF_8));
    }

    /** Discards the previous content, unless that has been done. A pipe or a device has none. */
    synchronized void begin() throws IOException {
        if (!begun && Files.isRegularFile(path)) {
            Files.write(path, new byte[0]);
        }
        begun = true;
    }

    @Override
    public void write(int b) throws IOException {
        begin();
        out.write(b);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        begin();
        out.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
        out.close();
    }
}

package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.internal.store.disk.FileProblems;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Writes the file of {@code --record}, flushing each line. Does nothing without that option. */
final class RecordingFile implements AutoCloseable {
    private final @Nullable Path path;
    private final @Nullable BufferedWriter writer;
    private String unwrittenHead;

    private RecordingFile(@Nullable Path path, @Nullable BufferedWriter writer, String head) {
        unwrittenHead = head + "\n";
        this.path = path;
        this.writer = writer;
    }

    /** Opens the file, which keeps its content until the first {@link #line}. The header is written together with that. */
    static RecordingFile open(@Nullable Path path, String head) {
        try {
            return new RecordingFile(path, path == null ? null : new DeferredFile(path).writer(), head);
        } catch (IOException e) {
            throw new CommandFailed("cannot write the recording " + path + ": " + FileProblems.text(e));
        }
    }

    void line(String line) {
        if (writer == null) {
            return;
        }
        try {
            writer.write(unwrittenHead + line);
            unwrittenHead = "";
            writer.write('\n');
            writer.flush();
        } catch (IOException e) {
            throw new CommandFailed("cannot write the recording " + path + ": " + FileProblems.text(e));
        }
    }

    @Override
    public void close() {
        if (writer == null) {
            return;
        }
        try {
            writer.close();
        } catch (IOException e) {
            throw new CommandFailed("cannot write the recording " + path + ": " + FileProblems.text(e));
        }
    }
}

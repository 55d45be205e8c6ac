package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.testbed.live.Control;
import dev.starling.testbed.scenario.Recording;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Writes the file of {@code --record}, flushing each line. Does nothing without that option. */
final class RecordingFile implements BiConsumer<Duration, Control>, AutoCloseable {
    private final @Nullable Path path;
    private final @Nullable BufferedWriter writer;
    private String unwrittenHead = "";

    private RecordingFile(@Nullable Path path, @Nullable BufferedWriter writer) {
        this.path = path;
        this.writer = writer;
    }

    /** Opens the file, which keeps its content until the first {@link #line}. */
    static RecordingFile open(@Nullable Path path) {
        try {
            return new RecordingFile(path, path == null ? null : new DeferredFile(path).writer());
        } catch (IOException e) {
            throw new CommandFailed("cannot write the recording " + path + ": " + FileProblems.text(e));
        }
    }

    @Override
    public void accept(Duration at, Control control) {
        line(Recording.line(at, control));
    }

    /** Returns a consumer that also notifies {@code other}. */
    BiConsumer<Duration, Control> and(BiConsumer<Duration, Control> other) {
        return andThen(other);
    }

    /** Sets the first line, which is written together with the next one, when the run has started. */
    void head(String line) {
        unwrittenHead = line + "\n";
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

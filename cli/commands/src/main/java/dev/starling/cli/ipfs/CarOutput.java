package dev.starling.cli.ipfs;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.ipfs.IpfsPath;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The new CAR file of a command. It appears under its name only when it is complete, because a truncated one can look valid. */
final class CarOutput {
    private CarOutput() {}

    /** Fails before any work is done if the file exists. */
    static void checkVacant(Path file) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailed(file + " exists, and is not replaced; move it, or choose another name");
        }
    }

    /** Writes the file and prints the result. */
    static void write(IpfsSession session, IpfsPath content, Path file, Console console) {
        try (StagedFile staged = new StagedFile(file, StagedFile.Access.DEFAULT)) {
            OutputStream out = new BufferedOutputStream(staged.output(), 64 << 10);
            Cid root = session.await(() -> session.ipfs().exportCar(content, out));
            out.flush();
            staged.publishNew();
            long bytes = Files.size(file);
            console.result(
                    () -> new ExportedEvent(root.toString(), file.toString(), bytes),
                    () -> "exported " + root + " to " + TerminalText.inline(file.toString()) + " ("
                            + SizeText.of((double) bytes) + ")");
        } catch (IOException e) {
            throw new CommandFailed("cannot write " + file + ": " + FileProblems.text(e));
        }
    }

    record ExportedEvent(String cid, String path, long bytes) implements JsonEvent {}
}

package dev.starling.cli.ipfs;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.FileErrors;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TerminalText;
import dev.starling.encoding.Cid;
import dev.starling.ipfs.IpfsPath;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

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
        Path part = file.resolveSibling(".starling-" + ProcessHandle.current().pid() + ".car.part");
        try {
            Cid root;
            try (OutputStream out =
                    new BufferedOutputStream(Files.newOutputStream(part, StandardOpenOption.CREATE_NEW), 64 << 10)) {
                root = session.await(() -> session.ipfs().exportCar(content, out));
            }
            long bytes = Files.size(part);
            Files.move(part, file);
            console.result(
                    () -> JsonLine.event("exported")
                            .with("cid", root.toString())
                            .with("path", file.toString())
                            .with("bytes", bytes),
                    () -> "exported " + root + " to " + TerminalText.inline(file.toString()) + " ("
                            + ByteSize.text((double) bytes) + ")");
        } catch (IOException e) {
            throw new CommandFailed("cannot write " + file + ": " + FileErrors.text(e));
        } finally {
            try {
                Files.deleteIfExists(part);
            } catch (IOException e) {
                console.note("cannot remove the incomplete file " + part + "; delete it yourself");
            }
        }
    }
}

package dev.starling.cli.ipfs;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.transfer.Destination;
import dev.starling.cli.transfer.TransferProgressLine;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.ipfs.GetProgress;
import dev.starling.ipfs.GetResult;
import dev.starling.ipfs.IpfsPath;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Progress;
import java.nio.file.Path;
import java.time.Duration;

/** Saves content on the disk with a progress line, and prints the result. */
final class ContentDownload {
    /** The progress line appears only when the size is known. */
    private static final Duration NOTICE_AFTER = Duration.ofSeconds(5);

    /** The state that the download shares with the threads that display it. */
    private static final class Status {
        volatile GetProgress progress = new GetProgress(0, 0, 0, 0, 0);
        volatile boolean ended;
    }

    private ContentDownload() {}

    /** Returns the path at which content is saved, and fails if something is there. */
    static Path target(Destination destination, IpfsPath content) {
        DownloadFolder place = destination.place(content.lastElement());
        if (place.exists()) {
            throw new CommandFailed(place.target() + " exists, and is not replaced; choose another path with --output");
        }
        return place.target();
    }

    /** Returns the exit code, which shows whether an entry was left out. */
    static int run(Shell shell, Console console, IpfsSession session, IpfsPath content, Path target) {
        Status status = new Status();
        session.host().world().spawn("download notice", () -> {
            session.host().world().sleep(NOTICE_AFTER);
            if (!status.ended && status.progress.totalBytes() == 0) {
                console.note("still looking for " + content);
            }
        });
        GetResult result;
        try (TransferProgressLine _ =
                TransferProgressLine.begin(shell, console.json(), () -> display(status.progress))) {
            result = session.await(
                    () -> session.ipfs().get(content, IpfsDisk.destination(target), next -> status.progress = next));
        } catch (CommandFailed e) {
            boolean resumable =
                    status.progress.doneBytes() > 0 && DownloadFolder.at(target).hasPartialDownload();
            throw resumable ? new CommandFailed(e.getMessage() + ". The same command resumes the download") : e;
        } finally {
            status.ended = true;
        }
        result.changes().renamed().forEach(console::note);
        result.changes().omitted().forEach(sentence -> console.note("left out: " + sentence));
        GetProgress end = result.progress();
        console.result(
                () -> new ReceivedEvent(
                        result.cid().toString(),
                        target.toString(),
                        end.doneBytes(),
                        end.files(),
                        end.resumedBytes(),
                        result.changes().omitted().size(),
                        result.changes().omitted().isEmpty()),
                () -> "saved " + console.paint().strong(TerminalText.inline(target.toString())) + " ("
                        + (end.files() == 1 ? "" : end.files() + " files, ") + SizeText.of((double) end.doneBytes())
                        + (end.resumedBytes() == 0
                                ? ""
                                : ", of which " + SizeText.of((double) end.resumedBytes()) + " were there")
                        + ")");
        return result.changes().omitted().isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private static Progress display(GetProgress now) {
        String sources = now.providers() == 0
                ? "looking for providers"
                : now.providers() == 1 ? "1 provider" : now.providers() + " providers";
        return new Progress(now.totalBytes(), now.doneBytes(), now.resumedBytes(), sources, 0, 0);
    }

    record ReceivedEvent(String cid, String path, long bytes, long files, long keptBytes, int leftOut, boolean ok)
            implements JsonEvent {}
}

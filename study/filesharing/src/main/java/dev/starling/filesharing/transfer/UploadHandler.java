package dev.starling.filesharing.transfer;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.filesharing.gnutella.transfer.TransferInput;
import dev.starling.filesharing.gnutella.transfer.TransferOutput;
import dev.starling.filesharing.gnutella.transfer.UploadMachine;
import dev.starling.filesharing.napster.NapsterUpload;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Serves files on one link, at a fixed rate or as fast as the link allows. */
public final class UploadHandler implements ByteLink.Handler {
    private static final Duration PIECE_EVERY = Duration.ofMillis(125);
    private static final int PIECE_BYTES = 128 << 10;
    private static final int RETRY_SECONDS = 5;
    /** The idle timeout of a connection. */
    private static final Duration IDLE = Duration.ofMinutes(2);

    private final Machine<TransferInput, TransferOutput> machine;
    private final ServedFiles files;
    private final boolean paced;
    private final int pieceBytes;
    private LinkLoop.@Nullable Timer timer;
    private boolean reading;
    private long file;
    private long from;
    private long begun;
    private long left;

    private UploadHandler(Machine<TransferInput, TransferOutput> machine, ServedFiles files) {
        this.machine = machine;
        this.files = files;
        paced = files.bytesPerSecond() > 0;
        pieceBytes = paced ? (int) Math.max(1, files.bytesPerSecond() * PIECE_EVERY.toMillis() / 1000) : PIECE_BYTES;
    }

    /** Returns a handler for Gnutella's HTTP uploads. */
    public static UploadHandler gnutella(ServedFiles files) {
        return new UploadHandler(
                new UploadMachine(files.offered(), files::named, files.isBusy(), RETRY_SECONDS), files);
    }

    /** Returns a handler for Napster's uploads. */
    public static UploadHandler napster(ServedFiles files) {
        return new UploadHandler(new NapsterUpload(files.offered()), files);
    }

    /** Returns a handler for a Napster upload that is already past the greeting, or that this side has dialed. */
    public static UploadHandler napster(ServedFiles files, NapsterUpload machine) {
        return new UploadHandler(machine, files);
    }

    @Override
    public void begin(ByteLink link) {
        timer = link.loop().timer(() -> {
            if (paced) {
                piece(link);
            } else {
                link.abort();
            }
        });
        idle(link);
        handle(link, new TransferInput.Begin());
    }

    @Override
    public void received(ByteLink link, ByteBuffer data) {
        handle(link, new TransferInput.Received(data));
    }

    @Override
    public void writable(ByteLink link) {
        if (!paced) {
            stream(link);
        }
    }

    @Override
    public void ended(ByteLink link) {
        handle(link, new TransferInput.Ended());
    }

    @Override
    public void closed(ByteLink link) {
        if (left > 0) {
            files.uploadEnded(file, from - begun, false);
        }
        left = 0;
        if (timer != null && !paced) {
            timer.at(Env.NEVER);
        }
    }

    private void handle(ByteLink link, TransferInput input) {
        machine.handle(input, new LoopEnv<TransferOutput>(link.loop(), output -> perform(link, output)).refreshTime());
    }

    private void perform(ByteLink link, TransferOutput output) {
        switch (output) {
            case TransferOutput.Send o -> link.send(o.data().toArray());
            case TransferOutput.Serve o -> {
                file = o.index();
                from = o.from();
                begun = from;
                left = o.length();
                files.uploadStarted(file, from);
                if (paced) {
                    next(link);
                } else {
                    stream(link);
                }
            }
            case TransferOutput.Done o -> link.finish();
            case TransferOutput.Failed o -> link.abort();
            case TransferOutput.Content o -> throw new IllegalStateException("an upload does not receive content");
            case TransferOutput.Busy o ->
                throw new IllegalStateException("an upload cannot be queued by the downloader");
        }
    }

    private void next(ByteLink link) {
        if (timer != null) {
            timer.at(link.loop().nowNs() + PIECE_EVERY.toNanos());
        }
    }

    private void idle(ByteLink link) {
        if (timer != null && !paced) {
            timer.at(link.loop().nowNs() + IDLE.toNanos());
        }
    }

    private void piece(ByteLink link) {
        if (left == 0) {
            return;
        }
        int length = (int) Math.min(left, pieceBytes);
        send(link, files.content(file, from, length));
        if (left > 0) {
            next(link);
        }
    }

    /** Reads the next piece if the link has room, one read at a time. */
    private void stream(ByteLink link) {
        if (left == 0 || reading || link.unsent() > ByteLink.LOW_WATER_BYTES) {
            return;
        }
        reading = true;
        idle(link);
        files.read(
                file,
                from,
                (int) Math.min(left, pieceBytes),
                bytes -> link.loop().execute(() -> {
                    reading = false;
                    if (left > 0) {
                        send(link, bytes);
                        stream(link);
                    }
                }),
                link::abort);
    }

    private void send(ByteLink link, byte[] bytes) {
        link.send(bytes);
        from += bytes.length;
        left -= bytes.length;
        if (left == 0) {
            files.uploadEnded(file, from - begun, true);
            handle(link, new TransferInput.Served());
        }
    }
}

package dev.starling.filesharing.transfer;

import dev.starling.core.Env;
import dev.starling.filesharing.gnutella.transfer.TransferInput;
import dev.starling.filesharing.gnutella.transfer.TransferOutput;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Downloads the rest of a file on one link by driving its protocol's state machine. */
final class DownloadHandler implements ByteLink.Handler {
    /** The download that owns the link. */
    interface Owner {
        /**
         * Receives data. The buffer is valid only during the call.
         *
         * @throws IllegalArgumentException if the data is invalid, which aborts the link
         */
        void content(ByteLink link, long offset, ByteBuffer data);

        /** Reports that the link has closed, with the number of bytes received. */
        void over(Ending ending, long offset);
    }

    /** The outcome of one connection. */
    sealed interface Ending {
        /** The file is complete. */
        record Complete() implements Ending {}

        /** The source is busy and asks for a retry after this many seconds. */
        record Busy(int retrySeconds) implements Ending {}

        /** The transfer failed, for a human-readable reason. */
        record Broken(String why) implements Ending {}
    }

    private final Downloads.Client client;
    private final Owner owner;
    private final Duration idleTimeout;
    private Ending ending = new Ending.Broken("the connection broke");
    private LinkLoop.@Nullable Timer timer;

    /**
     * Creates the handler.
     *
     * @param idleTimeout the idle timeout, or zero for none
     */
    DownloadHandler(Downloads.Client client, Owner owner, Duration idleTimeout) {
        this.client = client;
        this.owner = owner;
        this.idleTimeout = idleTimeout;
    }

    @Override
    public void begin(ByteLink link) {
        if (idleTimeout.isPositive()) {
            timer = link.loop()
                    .timer(() ->
                            end(link, new Ending.Broken("nothing was received for " + idleTimeout.toSeconds() + " s")));
        }
        restartTimer(link);
        handle(link, new TransferInput.Begin());
    }

    private void restartTimer(ByteLink link) {
        if (timer != null) {
            timer.at(link.loop().nowNs() + idleTimeout.toNanos());
        }
    }

    @Override
    public void received(ByteLink link, ByteBuffer data) {
        restartTimer(link);
        handle(link, new TransferInput.Received(data));
    }

    @Override
    public void ended(ByteLink link) {
        handle(link, new TransferInput.Ended());
        link.abort();
    }

    @Override
    public void closed(ByteLink link) {
        if (timer != null) {
            timer.at(Env.NEVER);
        }
        owner.over(ending, client.offset().getAsLong());
    }

    private void handle(ByteLink link, TransferInput input) {
        client.machine()
                .handle(input, new LoopEnv<TransferOutput>(link.loop(), output -> perform(link, output)).refreshTime());
    }

    private void perform(ByteLink link, TransferOutput output) {
        switch (output) {
            case TransferOutput.Send o -> link.send(o.data().toArray());
            case TransferOutput.Content o -> owner.content(link, o.offset(), o.data());
            case TransferOutput.Done o -> end(link, new Ending.Complete());
            case TransferOutput.Busy o -> end(link, new Ending.Busy(o.retrySeconds()));
            case TransferOutput.Failed o -> end(link, new Ending.Broken(o.reason()));
            case TransferOutput.Serve o -> throw new IllegalStateException("a download does not serve content");
        }
    }

    private void end(ByteLink link, Ending how) {
        ending = how;
        link.abort();
    }
}

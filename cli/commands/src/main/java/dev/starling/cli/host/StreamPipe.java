package dev.starling.cli.host;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Output;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalSafeOutputStream;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Connects a stream to an input and an output, with one thread for each direction. The end of the input closes only the
 * sending half, and the end of the received data closes the output. The transfer ends when both halves are closed.
 */
public final class StreamPipe {
    private static final int BLOCK_BYTES = 64 << 10;
    /** The polling interval for stop requests. */
    private static final long SLICE_MS = 50;
    /** The time to wait, after an abnormal close, for an I/O thread to report the cause. */
    private static final long REASON_MS = 200;

    private sealed interface Event {
        /** All received data has been written to the output. */
        record Received() implements Event {}

        /** The stream has ended. */
        record Closed(String code) implements Event {}

        record Failed(RuntimeException cause) implements Event {}
    }

    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final StopSignal stop;
    private final String protocol;
    private final boolean keepOpen;
    private volatile boolean receivedNothing = true;

    /**
     * Creates a pipe for a stream that is about to be opened.
     *
     * @param keepOpen whether the sending half stays open after the input has ended, until the received data ends
     */
    public StreamPipe(StopSignal stop, String protocol, boolean keepOpen) {
        this.stop = stop;
        this.protocol = protocol;
        this.keepOpen = keepOpen;
    }

    /** Returns whether no byte has arrived. */
    public boolean receivedNothing() {
        return receivedNothing;
    }

    /** Receives the host's events. The stream must be the only one that the host opens for its protocol. */
    public void onEvent(ConnectionEvent event) {
        if (event instanceof ConnectionEvent.StreamClosed closed
                && closed.outbound()
                && closed.protocol().equals(protocol)) {
            events.add(new Event.Closed(closed.code()));
        }
    }

    /**
     * Blocks until both halves are closed and all received data is written.
     *
     * @throws PeerException or {@link CommandFailed} if the stream is aborted
     * @throws Output.Closed if the output's reader has closed the pipe
     * @throws StopSignal.Stopped on Ctrl-C, which resets the stream
     */
    public void run(Stream stream, InputStream in, OutputStream out) {
        transfer(stream, in, () -> receive(stream, out));
    }

    /**
     * Like {@link #run(Stream, InputStream, OutputStream)}, for a stream whose end is not among the host's events.
     *
     * @param awaitFinished blocks until the peer has all data, or throws a {@link PeerException}
     */
    public void run(Stream stream, InputStream in, OutputStream out, Runnable awaitFinished) {
        transfer(stream, in, () -> {
            receive(stream, out);
            try {
                if (!keepOpen) {
                    awaitFinished.run();
                    events.add(new Event.Closed(CloseCode.FINISHED.code));
                }
            } catch (PeerException e) {
                events.add(new Event.Failed(e));
            }
        });
    }

    private void transfer(Stream stream, InputStream in, Runnable receiver) {
        Thread.ofPlatform().daemon().name("call stdin").start(() -> send(stream, in));
        Thread.ofPlatform().daemon().name("call stdout").start(receiver);
        boolean received = false;
        String closeCode = null;
        try {
            // Data that arrived before the stream ended is written first, however slow the output is.
            while (!received || (closeCode == null && !keepOpen)) {
                switch (next(SLICE_MS)) {
                    case null -> stop.check();
                    case Event.Received() -> received = true;
                    case Event.Closed(String code) -> closeCode = code;
                    case Event.Failed(RuntimeException cause) -> throw cause;
                }
            }
            if (closeCode != null && !keepOpen) {
                checkFinished(closeCode, stream);
            }
        } catch (RuntimeException e) {
            stream.reset();
            throw e;
        }
    }

    private @Nullable Event next(long waitMs) {
        try {
            return events.poll(waitMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            stop.with(ExitCode.FAILED);
            return null;
        }
    }

    private void checkFinished(String code, Stream stream) {
        if (CloseCode.FINISHED.is(code)) {
            return;
        }
        for (Event more = next(REASON_MS); more != null; more = next(REASON_MS)) {
            if (more instanceof Event.Failed(RuntimeException cause)) {
                throw cause;
            }
        }
        throw new CommandFailed("the stream for " + stream.protocol()
                + (CloseCode.RESET.is(code)
                        ? " was reset by the other side, which has aborted the exchange; its own output may show why"
                        : " has ended before all data was exchanged (" + code + "); try again"));
    }

    private void send(Stream stream, InputStream in) {
        byte[] block = new byte[BLOCK_BYTES];
        try {
            for (int bytes = in.read(block); bytes >= 0; bytes = in.read(block)) {
                stream.write(block, 0, bytes);
            }
            if (!keepOpen) {
                stream.closeWrite();
            }
        } catch (IOException e) {
            events.add(new Event.Failed(new CommandFailed("cannot read stdin: " + FileProblems.text(e))));
        } catch (PeerException e) {
            // For all other errors, the stream's close event reports the reason.
            if (e.code() == PeerException.Code.LIMITED) {
                events.add(new Event.Failed(e));
            }
        }
    }

    private void receive(Stream stream, OutputStream out) {
        byte[] block = new byte[BLOCK_BYTES];
        try {
            for (int bytes = read(stream, block); bytes >= 0; bytes = read(stream, block)) {
                receivedNothing = false;
                out.write(block, 0, bytes);
                out.flush();
            }
            if (out instanceof TerminalSafeOutputStream terminal) {
                terminal.end();
            } else {
                out.close();
            }
            events.add(new Event.Received());
        } catch (IOException e) {
            events.add(new Event.Failed(Output.failure(e)));
        } catch (PeerException e) {
            events.add(new Event.Failed(e));
        }
    }

    private static int read(Stream stream, byte[] block) {
        return stream.read(block, 0, block.length);
    }
}

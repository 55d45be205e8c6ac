package dev.starling.internal.host.liveness;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.libp2p.stream.BackgroundStream;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.ping.PingResponder;
import dev.starling.internal.libp2p.resume.CarrierLayer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends the probes of one connection, and responds to those of its peer. Runs on the connection's event loop. */
final class Probes {
    /** Enough time for an event loop to poll its sockets between two tasks. */
    private static final long ITERATION_NS = 5 * MS;
    /** A host with a lower limit on inbound streams cannot spare one for probes. */
    private static final int STREAMS_MIN = 64;

    private final HostConnection connection;
    private @Nullable Requester last;

    Probes(HostConnection connection) {
        this.connection = connection;
    }

    /** Receives the response to a request, which is 0 if it has no content. */
    interface Listener {
        void onResult(boolean answered, int response);
    }

    /** Sends a probe. Most connections need only one, so the stream is kept from the second one on. */
    void probe(boolean starling, int request, Listener listener) {
        if (last == null || last.finishing) {
            last = new Requester(starling, /* kept= */ last != null);
        }
        last.send(request, listener);
    }

    /** Sends a request whose response is of no interest, on a stream of its own. */
    void send(int request) {
        new Requester(/* starling= */ true, /* kept= */ false).send(request, (answered, response) -> {});
    }

    static int valueOf(Bytes message) {
        return message.isEmpty() ? 0 : Byte.toUnsignedInt(message.at(0));
    }

    /** Runs a task after an event loop has delivered the data that had already arrived. May be called from any thread. */
    static void afterIteration(LinkLoop loop, Runnable task) {
        loop.execute(() -> loop.timer(task).at(loop.nowNs() + ITERATION_NS));
    }

    /** Other implementations get an empty ping stream, whose end is their response. */
    private final class Requester implements BackgroundStream {
        private final boolean starling;
        private @Nullable OpenedStream stream;
        private final LengthPrefixed responses = new LengthPrefixed(1);
        private @Nullable Listener waiting;
        private boolean finishing;

        Requester(boolean starling, boolean kept) {
            this.starling = starling;
            finishing = !starling || !kept;
        }

        void send(int request, Listener listener) {
            waiting = listener;
            if (stream == null) {
                String protocol = starling ? StarlingPeers.PROBE_PROTOCOL : PingResponder.PROTOCOL;
                stream = connection.open(List.of(protocol), new StreamUse<>(new CarrierLayer(), this));
            }
            if (starling) {
                stream.write(Pulse.framed(request));
            }
            if (finishing) {
                stream.finish();
            }
        }

        private void report(boolean answered, int response) {
            Listener caller = waiting;
            waiting = null;
            if (caller != null) {
                caller.onResult(answered, response);
            }
        }

        @Override
        public void received(ByteBuffer data) {
            try {
                Bytes response = responses.read(data);
                if (response != null) {
                    report(true, valueOf(response));
                }
            } catch (IllegalArgumentException malformed) {
                Objects.requireNonNull(stream).reset();
            }
            data.position(data.limit());
        }

        /** A host that allows few streams finishes this one after one response. */
        @Override
        public void finished() {
            finishing = true;
            Objects.requireNonNull(stream).finish();
            report(true, 0);
        }

        @Override
        public void ended(String code, String reason) {
            finishing = true;
            report(CloseCode.REFUSED.is(code), 0);
        }
    }

    static final class Responder implements BackgroundStream {
        private final Liveness liveness;
        private final HostConnection connection;
        private final LengthPrefixed messages = new LengthPrefixed(1);
        private @Nullable OpenedStream stream;
        private boolean responding;
        /** The padding that a trial may still send, or -1 outside a trial. */
        private long paddingLeft = -1;

        private boolean finishing;

        Responder(Liveness liveness, HostConnection connection) {
            this.liveness = liveness;
            this.connection = connection;
            finishing = InternalHost.of(liveness.host()).yamux().streams().inboundMax() < STREAMS_MIN;
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public void received(ByteBuffer data) {
            if (paddingLeft >= 0) {
                discard(data);
                return;
            }
            try {
                Bytes request = responding ? null : messages.read(data);
                if (request != null) {
                    respond(valueOf(request));
                }
            } catch (IllegalArgumentException malformed) {
                Objects.requireNonNull(stream).reset();
            }
            data.position(data.limit());
        }

        private void discard(ByteBuffer padding) {
            if (padding.remaining() > paddingLeft) {
                Objects.requireNonNull(stream).reset();
            }
            paddingLeft = Math.max(0, paddingLeft - padding.remaining());
            padding.position(padding.limit());
        }

        /** Responds in a separate task, so that the stream's protocol confirmation is sent first. */
        private void respond(int request) {
            responding = true;
            if (request == Pulse.TRIAL) {
                paddingLeft = Trial.BYTES_MAX;
                finishing = false;
            }
            int response = liveness.onRequest(connection, request);
            connection.loop().execute(() -> write(response));
        }

        private void write(int response) {
            Objects.requireNonNull(stream).write(Pulse.framed(response));
            responding = finishing;
            if (finishing) {
                stream.finish();
            }
        }

        @Override
        public void finished() {
            finishing = true;
            if (!responding) {
                Objects.requireNonNull(stream).finish();
            }
        }

        @Override
        public void ended(String code, String reason) {}
    }
}

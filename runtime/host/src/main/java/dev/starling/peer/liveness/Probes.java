package dev.starling.peer.liveness;

import static dev.starling.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.encoding.LengthPrefixed;
import dev.starling.peer.libp2p.stream.BackgroundStream;
import dev.starling.peer.libp2p.stream.CarrierHost;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.serving.StarlingPeers;
import dev.starling.ping.PingResponder;
import dev.starling.resumableprotocol.CarrierLayer;
import dev.starling.util.CloseCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the probes of one connection, and responds to those of its peer. Runs on the connection's event loop. */
final class Probes {
    /** The peer echoes this message at once. */
    private static final Bytes PROBE = Bytes.of((byte) 1);
    /** The peer echoes this message after each of its event loops has run and sent its pending data. */
    private static final Bytes CONFIRM = Bytes.of((byte) 2);

    /** Enough time for an event loop to poll its sockets between two tasks. */
    private static final long ITERATION_NS = 5 * MS;
    /** A host with a lower limit on inbound streams cannot spare one for probes. */
    private static final int STREAMS_MIN = 64;

    private final HostConnection connection;
    private @Nullable Requester last;

    Probes(HostConnection connection) {
        this.connection = connection;
    }

    /** Sends a probe. Most connections need only one, so the stream is kept from the second one on. */
    void probe(Consumer<Boolean> answered) {
        if (last == null || last.finishing) {
            last = new Requester(StarlingPeers.isStarling(connection), /* kept= */ last != null);
        }
        last.send(PROBE, answered);
    }

    void confirm(boolean starling, Consumer<Boolean> answered) {
        new Requester(starling, /* kept= */ false).send(CONFIRM, answered);
    }

    /** Runs a task after an event loop has delivered the data that had already arrived. May be called from any thread. */
    static void afterIteration(LinkLoop loop, Runnable task) {
        loop.execute(() -> loop.timer(task).at(loop.nowNs() + ITERATION_NS));
    }

    /** Other implementations get an empty ping stream, whose end is their response. */
    private final class Requester implements BackgroundStream {
        private final boolean starling;
        private @Nullable OpenedStream stream;
        private @Nullable Consumer<Boolean> waiting;
        private boolean finishing;

        Requester(boolean starling, boolean kept) {
            this.starling = starling;
            finishing = !starling || !kept;
        }

        void send(Bytes request, Consumer<Boolean> answered) {
            waiting = answered;
            if (stream == null) {
                String protocol = starling ? StarlingPeers.PROBE_PROTOCOL : PingResponder.PROTOCOL;
                stream = connection.open(List.of(protocol), new StreamUse<>(new CarrierLayer(), this));
            }
            if (starling) {
                stream.write(LengthPrefixed.framed(request));
            }
            if (finishing) {
                stream.finish();
            }
        }

        private void report(boolean answered) {
            Consumer<Boolean> caller = waiting;
            waiting = null;
            if (caller != null) {
                caller.accept(answered);
            }
        }

        @Override
        public void received(ByteBuffer response) {
            response.position(response.limit());
            report(true);
        }

        /** Earlier releases finish the stream after one response. */
        @Override
        public void finished() {
            finishing = true;
            Objects.requireNonNull(stream).finish();
            report(true);
        }

        @Override
        public void ended(String code, String reason) {
            finishing = true;
            report(CloseCode.REFUSED.is(code));
        }
    }

    static final class Responder implements BackgroundStream {
        private final ProtocolHost host;
        private final HostConnection connection;
        private final LengthPrefixed messages = new LengthPrefixed(PROBE.length());
        private @Nullable OpenedStream stream;
        private boolean responding;
        private boolean finishing;

        Responder(ProtocolHost host, HostConnection connection) {
            this.host = host;
            this.connection = connection;
            finishing = ((CarrierHost) host).yamux().streams().inboundMax() < STREAMS_MIN;
        }

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public void received(ByteBuffer data) {
            try {
                Bytes request = responding ? null : messages.read(data);
                if (request != null) {
                    respond(request);
                }
            } catch (IllegalArgumentException malformed) {
                Objects.requireNonNull(stream).reset();
            }
            data.position(data.limit());
        }

        /** Responds in a separate task, so that the stream's protocol confirmation is sent first. */
        private void respond(Bytes request) {
            responding = true;
            List<LinkLoop> loops = request.equals(CONFIRM)
                    ? host.connections().stream()
                            .map(HostConnection::loop)
                            .distinct()
                            .toList()
                    : List.of();
            AtomicInteger missing = new AtomicInteger(loops.size() + 1);
            Runnable countDown = () -> {
                if (missing.decrementAndGet() == 0) {
                    connection.loop().execute(() -> echo(request));
                }
            };
            loops.forEach(loop -> afterIteration(loop, countDown));
            countDown.run();
        }

        private void echo(Bytes request) {
            Objects.requireNonNull(stream).write(LengthPrefixed.framed(request));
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

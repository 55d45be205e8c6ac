package dev.starling.internal.host.liveness;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.libp2p.relay.RelayBook;
import dev.starling.internal.libp2p.resume.CarrierLayer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A relay's service that reports the return of a peer, so that its clients need not poll. A client sends a peer id, and the relay finishes
 * the stream when it next hears from that peer. The host's limits on streams bound the requests. Runs on the host's event loop.
 */
public final class ReturnNotices {
    public static final String PROTOCOL = "/starling/return/1.0.0";

    private static final int ID_BYTES_MAX = 64;
    /** A client leaves the further streams of its connection to circuits. */
    private static final int STREAMS_MAX = 64;

    private final Map<PeerId, Set<Runnable>> waiting = new HashMap<>();
    private final Set<Long> probed = new HashSet<>();
    private final RelayBook book;
    private final Function<PeerId, Optional<HostConnection>> connectionTo;

    public ReturnNotices(RelayBook book, Function<PeerId, Optional<HostConnection>> connectionTo) {
        this.book = book;
        this.connectionTo = connectionTo;
    }

    /** Reports that a peer has made a reservation. */
    public void onReturn(PeerId peer) {
        Objects.requireNonNullElse(waiting.remove(peer), Set.<Runnable>of()).forEach(Runnable::run);
    }

    /** A peer whose connection survives its outage makes no new reservation, but responds to the probe. */
    private void await(LinkLoop home, PeerId peer, Runnable notify) {
        waiting.computeIfAbsent(peer, first -> new LinkedHashSet<>()).add(notify);
        probe(home, peer);
    }

    /** A connection gets at most one probe in a second, however many clients ask. */
    private void probe(LinkLoop home, PeerId peer) {
        HostConnection connection =
                book.reserved(peer, home.nowNs()) ? connectionTo.apply(peer).orElse(null) : null;
        if (connection != null && waiting.containsKey(peer) && probed.add(connection.number())) {
            Probes.Listener result = (answered, response) -> home.execute(() -> {
                home.timer(() -> {
                            probed.remove(connection.number());
                            probe(home, peer);
                        })
                        .at(home.nowNs() + SECOND);
                if (answered || connection.isOpen()) {
                    onReturn(peer);
                }
            });
            connection
                    .loop()
                    .execute(() ->
                            new Probes(connection).probe(StarlingPeers.isStarling(connection), Pulse.ECHO, result));
        }
    }

    /** Serves a request on the client's event loop. */
    public StreamUse<Boolean> serve(LinkLoop home, HostConnection client) {
        return new StreamUse<>(new CarrierLayer(), new StreamUse.Result<>() {
            private final LengthPrefixed messages = new LengthPrefixed(ID_BYTES_MAX);
            private @Nullable OpenedStream stream;
            private @Nullable PeerId wanted;
            private final Runnable notify = this::respond;

            private void respond() {
                client.loop().execute(() -> Objects.requireNonNull(stream).finish());
            }

            @Override
            public void opened(OpenedStream opened) {
                stream = opened;
            }

            @Override
            public void received(ByteBuffer data) {
                try {
                    Bytes id = wanted == null ? messages.read(data) : null;
                    if (id != null) {
                        PeerId peer = PeerId.of(id);
                        wanted = peer;
                        home.execute(() -> await(home, peer, notify));
                    }
                } catch (IllegalArgumentException malformed) {
                    Objects.requireNonNull(stream).reset();
                }
                data.position(data.limit());
            }

            @Override
            public void ended(String code, String reason) {
                home.execute(() -> waiting.computeIfPresent(
                        wanted, (peer, all) -> all.remove(notify) && all.isEmpty() ? null : all));
            }
        });
    }

    static boolean areOfferedOn(HostConnection relay) {
        return relay.supportsProtocol(PROTOCOL) && relay.streamCount() < STREAMS_MAX;
    }

    /** A client's request. This class is thread-safe. */
    static final class Request implements StreamUse.Result<Boolean> {
        final HostConnection relay;
        private final Consumer<Boolean> returned;
        private @Nullable OpenedStream stream;
        private volatile boolean pending = true;

        /** @param returned called with false if the request has failed */
        Request(HostConnection relay, PeerId peer, Consumer<Boolean> returned) {
            this.relay = relay;
            this.returned = returned;
            relay.loop().execute(() -> {
                stream = relay.open(List.of(PROTOCOL), new StreamUse<>(new CarrierLayer(), this));
                stream.write(LengthPrefixed.framed(peer.bytes()));
            });
        }

        boolean isPending() {
            return pending;
        }

        void cancel() {
            relay.loop().execute(() -> Objects.requireNonNull(stream).reset());
        }

        @Override
        public void finished() {
            Objects.requireNonNull(stream).finish();
            pending = false;
            returned.accept(true);
        }

        @Override
        public void ended(String code, String reason) {
            pending = false;
            returned.accept(false);
        }
    }
}

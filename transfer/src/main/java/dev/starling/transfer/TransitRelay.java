package dev.starling.transfer;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.wormhole.transit.RelayDesk;
import dev.starling.wormhole.transit.TransitKeys;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A transit relay for magic-wormhole transfers that have no direct connection. It forwards encrypted bytes between two
 * clients that present the same token, and never dials. This class is thread-safe.
 */
public final class TransitRelay implements AutoCloseable {
    private static final int CONNECTIONS_MAX = 2_000;
    private static final long WAITING_NS_MAX = 900_000_000_000L;
    private static final int UNSENT_MAX = 1 << 20;
    private static final long SECOND_NS = 1_000_000_000L;

    private final ProtocolHost host;
    private final long bytesPerSecond;
    private final Listening listening;
    private final Map<Long, Client> ends = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    /** Guarded by its own monitor. */
    private final RelayDesk matcher = new RelayDesk();

    private TransitRelay(ProtocolHost host, Multiaddr address, long bytesPerSecond) {
        this.host = host;
        this.bytesPerSecond = bytesPerSecond;
        listening = host.listenPlainly(address, this::accepted);
    }

    /**
     * Starts a relay.
     *
     * @param peer the peer whose event loops the relay uses
     * @param address a TCP address, such as {@code /ip4/0.0.0.0/tcp/4001}
     * @param bytesPerSecond the rate limit for each side of a pair
     * @throws dev.starling.peer.PeerException with {@code CANNOT_BIND} if the address cannot be bound
     */
    public static TransitRelay on(Peer peer, Multiaddr address, long bytesPerSecond) {
        return new TransitRelay(ProtocolHost.of(peer), address, bytesPerSecond);
    }

    /** Returns the addresses on which the relay listens. */
    public List<Multiaddr> addresses() {
        return listening.addresses();
    }

    private LinkHandler accepted(Link link) {
        Client end = new Client(numbers.incrementAndGet(), link);
        if (ends.size() >= CONNECTIONS_MAX) {
            host.count("transit-relay-full");
            link.loop().execute(link::abort);
        } else {
            ends.put(end.number, end);
            end.begin();
        }
        return end;
    }

    private void perform(RelayDesk.Answer answer) {
        switch (answer) {
            case RelayDesk.Answer.Refuse(long connection, String line) -> {
                host.count("transit-relay-refused");
                sendLine(connection, line, true);
            }
            case RelayDesk.Answer.Spare(long connection) -> sendLine(connection, "", true);
            case RelayDesk.Answer.Join(long first, long second) -> {
                Client one = ends.get(first);
                Client other = ends.get(second);
                if (one != null && other != null) {
                    host.count("transit-relay-pairs");
                    one.other = other;
                    other.other = one;
                    sendLine(first, TransitKeys.RELAYED, false);
                    sendLine(second, TransitKeys.RELAYED, false);
                } else {
                    sendLine(first, "", true);
                    sendLine(second, "", true);
                }
            }
        }
    }

    private void sendLine(long connection, String line, boolean last) {
        Client end = ends.get(connection);
        if (end != null) {
            end.write(ByteBuffer.wrap(RelayDesk.bytes(line)), last);
        }
    }

    /** One client connection. Its fields belong to its event loop unless they are marked otherwise. */
    private final class Client implements LinkHandler {
        final long number;
        private final Link link;
        private final LinkLoop.Timer timer;
        /** The paired connection. Both event loops read it. */
        private volatile @Nullable Client other;

        private final AtomicLong unsent = new AtomicLong();
        /** The start of the current one-second interval. The next field counts its bytes. */
        private long secondNs;

        private long bytes;
        private volatile boolean full;
        private boolean throttled;
        private boolean joined;

        Client(long number, Link link) {
            this.number = number;
            this.link = link;
            timer = link.loop().timer(this::due);
        }

        void begin() {
            link.loop().execute(() -> timer.at(link.loop().nowNs() + WAITING_NS_MAX));
        }

        /** Handles the timer: either the wait for a partner has timed out, or the rate limit's pause has ended. */
        private void due() {
            timer.at(Env.NEVER);
            if (other == null) {
                link.abort();
            } else {
                throttled = false;
                link.reading(!full);
            }
        }

        /** Writes to this connection, from any thread. */
        void write(ByteBuffer data, boolean last) {
            unsent.addAndGet(data.remaining());
            link.loop().execute(() -> {
                link.write(data);
                link.flush();
                if (last) {
                    link.finish();
                }
            });
        }

        @Override
        public void received(ByteBuffer data) {
            if (!joined) {
                // The pairing thread queues "ok" for both clients before it releases the lock, so no data can overtake
                // it.
                synchronized (matcher) {
                    if (other == null) {
                        matcher.received(number, data).forEach(TransitRelay.this::perform);
                        return;
                    }
                }
                joined = true;
            }
            Client to = Objects.requireNonNull(other);
            int count = data.remaining();
            to.write(ByteBuffer.allocate(count).put(data).flip(), false);
            if (to.unsent.get() > UNSENT_MAX) {
                full = true;
                link.reading(false);
            }
            pace(count);
        }

        private void pace(int count) {
            long now = link.loop().nowNs();
            if (now - secondNs >= SECOND_NS) {
                secondNs = now;
                bytes = 0;
            }
            bytes += count;
            if (bytes >= bytesPerSecond) {
                throttled = true;
                link.reading(false);
                timer.at(secondNs + SECOND_NS);
            }
        }

        @Override
        public void pause() {}

        @Override
        public void sent(int count) {
            Client from = other;
            if (unsent.addAndGet(-count) < UNSENT_MAX / 2 && from != null && from.full) {
                from.link.loop().execute(() -> {
                    from.full = false;
                    from.link.reading(!from.throttled);
                });
            }
        }

        @Override
        public void ended() {
            Client to = other;
            if (to != null) {
                to.write(ByteBuffer.allocate(0), true);
            } else {
                link.finish();
            }
        }

        @Override
        public void closed(String code, String reason) {
            timer.at(Env.NEVER);
            ends.remove(number);
            Client to = other;
            if (to == null) {
                synchronized (matcher) {
                    matcher.left(number);
                }
            } else {
                to.link.loop().execute(to.link::finish);
            }
        }
    }

    @Override
    public void close() {
        listening.close();
        ends.values().forEach(end -> end.link.loop().execute(end.link::abort));
    }
}

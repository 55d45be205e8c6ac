package dev.starling.reach;

import dev.starling.autonat.DialAsker;
import dev.starling.autonat.DialBack;
import dev.starling.autonat.DialOrder;
import dev.starling.autonat.DialServer;
import dev.starling.autonat.DialVerdict;
import dev.starling.autonat.FirstVersion;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peerstore.PeerBook;
import dev.starling.tables.RateTable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Dials others back who want to know whether strangers reach them (AutoNAT v1 and v2). Nobody can have third parties dialed for nothing:
 * an address elsewhere costs the asker more bytes than it gets there.
 */
final class DialService implements HostProtocol {
    private static final Duration DIAL_WITHIN = Duration.ofSeconds(10);
    /** By version 1, one after another: who asks waits 30 s. */
    private static final int DIALS_MAX = 4;

    private static final Duration EACH_WITHIN = Duration.ofSeconds(5);
    private static final long MINUTE_NS = 60_000_000_000L;
    private static final int OF_PEER = 12;
    private static final int OF_PEER_AT_ONCE = 2;
    private static final int OF_ALL = 60;
    private static final int PEERS_MAX = 1024;
    /** Of all, those that lead elsewhere than to the asker. */
    private static final int ELSEWHERE = 12;

    private volatile @Nullable ProtocolHost host;
    private final RateTable<PeerId> ofPeers = new RateTable<>(OF_PEER, MINUTE_NS, OF_PEER, PEERS_MAX);
    private final RateTable<String> ofAll = new RateTable<>(OF_ALL, MINUTE_NS, OF_ALL, 1);
    private final RateTable<String> elsewhere = new RateTable<>(ELSEWHERE, MINUTE_NS, ELSEWHERE, 1);
    /** How many questions of each are under way. */
    private final Map<PeerId, Integer> underWay = new HashMap<>();

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this has joined no host yet");
        }
        return present;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(DialAsker.PROTOCOL, this::second, FirstVersion.PROTOCOL, this::first);
    }

    /** On any connection's loop. */
    private synchronized boolean admits(HostConnection connection) {
        long nowNs = connection.loop().nowNs();
        PeerId peer = connection.remote();
        // A relay would be told to dial whoever it is that nobody knows.
        boolean admits = !connection.relayed()
                && underWay.getOrDefault(peer, 0) < OF_PEER_AT_ONCE
                && ofPeers.take(peer, 1, nowNs)
                && ofAll.take("", 1, nowNs);
        if (admits) {
            underWay.merge(peer, 1, Integer::sum);
        }
        host().count(admits ? "autonat-asked" : "autonat-refused");
        return admits;
    }

    private synchronized void over(PeerId peer) {
        underWay.computeIfPresent(peer, (same, count) -> count == 1 ? null : count - 1);
    }

    /**
     * One question, from its stream to its answer; on its connection's loop. It is under way while somebody is dialed for it, also
     * where the asker has given up the stream.
     */
    private abstract class Turn<R> implements StreamUse.Result<R> {
        final HostConnection connection;
        final boolean refused;
        private @Nullable OpenedStream stream;
        private boolean counted;
        private boolean dialing;

        Turn(HostConnection connection) {
            this.connection = connection;
            counted = admits(connection);
            refused = !counted;
        }

        /** Ends with {@link #answer}. */
        abstract void dial(R wanted);

        @Override
        public void opened(OpenedStream opened) {
            stream = opened;
        }

        @Override
        public void ready(R wanted) {
            dialing = true;
            dial(wanted);
        }

        /** From any thread. */
        void answer(ByteBuffer answer) {
            connection.loop().execute(() -> {
                letGo();
                OpenedStream open = stream;
                if (open != null) {
                    open.write(answer);
                    open.finish();
                }
            });
        }

        @Override
        public void ended(String code, String reason) {
            stream = null;
            if (!dialing) {
                letGo();
            }
        }

        private void letGo() {
            if (counted) {
                counted = false;
                over(connection.remote());
            }
        }
    }

    private static Optional<IpAddress> ip(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }

    private static boolean mayBeDialed(Multiaddr address, HostConnection asker) {
        Optional<IpAddress> teller = ip(asker.remoteAddress()).or(() -> PeerBook.ANYBODY);
        return SeenAddresses.isPublic(address) && PeerBook.acceptable(address, teller);
    }

    /** Without a way into its family, a dial that fails would say nothing of the address. */
    private boolean hasFamily(Multiaddr address) {
        Optional<Boolean> family = ip(address).map(IpAddress::v4);
        return host().connections().stream()
                .map(HostConnection::remoteAddress)
                .filter(SeenAddresses::isPublic)
                .anyMatch(other -> ip(other).map(IpAddress::v4).equals(family));
    }

    // ---- version 2

    private StreamUse<?> second(HostConnection connection) {
        Order order = new Order(connection);
        return new StreamUse<>(new DialServer(order.refused, address -> opinion(address, connection)), order);
    }

    private DialServer.Opinion opinion(Multiaddr address, HostConnection asker) {
        if (!mayBeDialed(address, asker) || !host().dials(address) || !hasFamily(address)) {
            return DialServer.Opinion.PASS;
        }
        if (ip(address).equals(ip(asker.remoteAddress()))) {
            return DialServer.Opinion.DIAL;
        }
        return mayGoElsewhere(asker.loop().nowNs()) ? DialServer.Opinion.DIAL_FOR_DATA : DialServer.Opinion.PASS;
    }

    private synchronized boolean mayGoElsewhere(long nowNs) {
        boolean may = elsewhere.has("", 1, nowNs);
        if (!may) {
            host().count("autonat-refused");
        }
        return may;
    }

    /** Only when it is paid for: who asks and does not pay takes nothing from others. */
    private synchronized boolean goesElsewhere(long nowNs) {
        return elsewhere.take("", 1, nowNs);
    }

    private final class Order extends Turn<DialOrder> {
        Order(HostConnection connection) {
            super(connection);
        }

        @Override
        void dial(DialOrder order) {
            if (!ip(order.address()).equals(ip(connection.remoteAddress()))
                    && !goesElsewhere(connection.loop().nowNs())) {
                // Others have paid sooner.
                host().count("autonat-refused");
                answer(order.rejection());
                return;
            }
            host().tryOut(connection.remote(), order.address(), DIAL_WITHIN, new ProtocolHost.Answer() {
                @Override
                public void connected(HostConnection made) {
                    tell(made, order);
                }

                @Override
                public void failed(PeerException why) {
                    answer(order, false, false);
                }
            });
        }

        private void tell(HostConnection made, DialOrder order) {
            AtomicBoolean told = new AtomicBoolean();
            made.loop()
                    .execute(() -> made.open(
                            List.of(DialBack.PROTOCOL),
                            new StreamUse<>(DialBack.telling(order.nonce()), new StreamUse.Result<Long>() {
                                @Override
                                public void ready(Long nonce) {
                                    told.set(true);
                                }

                                @Override
                                public void ended(String code, String reason) {
                                    made.close();
                                    answer(order, true, told.get());
                                }
                            })));
        }

        private void answer(DialOrder order, boolean dialed, boolean told) {
            host().count(dialed ? "autonat-dialed" : "autonat-dialed-in-vain");
            answer(order.answer(dialed, told));
        }
    }

    // ---- version 1

    private StreamUse<?> first(HostConnection connection) {
        return new StreamUse<>(FirstVersion.answering(connection.remote()), new Question(connection));
    }

    /**
     * Where a stranger would look for the asker: at what it names of the address where it is seen, there itself, and there at the ports of its
     * other addresses. At home it may know none but private ones, and wants to hear that nobody gets in.
     */
    static List<Multiaddr> meant(Multiaddr seen, List<Multiaddr> told) {
        Optional<IpAddress> at = ip(seen);
        if (at.isEmpty()) {
            return List.of();
        }
        Set<Multiaddr> all = new LinkedHashSet<>();
        told.stream().filter(address -> ip(address).equals(at)).forEach(all::add);
        all.add(seen);
        for (Multiaddr address : told) {
            if (!address.has(MultiaddrProtocol.P2P_CIRCUIT)
                    && ip(address).filter(ip -> ip.v4() == at.get().v4()).isPresent()) {
                List<Multiaddr.Component> there = new ArrayList<>(address.components());
                there.set(0, seen.components().getFirst());
                all.add(Multiaddr.of(there));
            }
        }
        return List.copyOf(all);
    }

    /** Addresses are tried one after another; only those where the asker is seen. */
    private final class Question extends Turn<List<Multiaddr>> {
        Question(HostConnection connection) {
            super(connection);
        }

        @Override
        void dial(List<Multiaddr> addresses) {
            Deque<Multiaddr> left = new ArrayDeque<>(meant(connection.remoteAddress(), addresses).stream()
                    .filter(address -> !refused && mayBeDialed(address, connection))
                    .filter(host()::dials)
                    .limit(DIALS_MAX)
                    .toList());
            if (left.isEmpty()) {
                answer(new DialVerdict(DialVerdict.Outcome.NOT_TRIED, Optional.empty()));
            } else {
                next(left);
            }
        }

        private void next(Deque<Multiaddr> left) {
            Multiaddr address = left.poll();
            if (address == null) {
                answer(new DialVerdict(DialVerdict.Outcome.UNREACHABLE, Optional.empty()));
                return;
            }
            host().tryOut(connection.remote(), address, EACH_WITHIN, new ProtocolHost.Answer() {
                @Override
                public void connected(HostConnection made) {
                    made.close();
                    answer(new DialVerdict(DialVerdict.Outcome.REACHED, Optional.of(address)));
                }

                @Override
                public void failed(PeerException why) {
                    next(left);
                }
            });
        }

        private void answer(DialVerdict verdict) {
            answer(FirstVersion.answer(verdict));
        }
    }
}

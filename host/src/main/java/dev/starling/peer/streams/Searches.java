package dev.starling.peer.streams;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.swarm.SwarmOutput;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects to peers that are given only by their id. It first dials the known addresses, and then those that the host's
 * protocols find. Runs on the host's event loop.
 */
final class Searches {
    /**
     * The time to wait for a peer that could help: a bootstrap peer that is being dialed, or a peer whose identify is
     * pending.
     */
    private static final long HOPE_NS = 5_000_000_000L;

    /** The head start of the known addresses. It is limited because a stale address may never respond. */
    private static final long KNOWN_NS = 1_000_000_000L;

    private final LinkLoop home;
    private final Connecting connecting;
    private final LongSupplier tokens;
    private final Consumer<PeerSearch> protocols;
    private final BooleanSupplier joining;
    private final Map<Long, Search> open = new HashMap<>();
    /** The connections whose identify has not finished. */
    private final Set<Long> silent = new HashSet<>();

    /**
     * @param tokens supplies unique request ids
     * @param protocols passes a search to all protocols
     * @param joining returns whether the host is still dialing its bootstrap peers
     */
    Searches(
            LinkLoop home,
            Connecting connecting,
            LongSupplier tokens,
            Consumer<PeerSearch> protocols,
            BooleanSupplier joining) {
        this.home = home;
        this.connecting = connecting;
        this.tokens = tokens;
        this.protocols = protocols;
        this.joining = joining;
    }

    /** Starts a request. One that has addresses goes directly to {@link Connecting#ask}. */
    void ask(long token, Connecting.Question question) {
        Optional<PeerId> peer = question.peer();
        if (peer.isEmpty() || !question.to().isEmpty() || question.anew()) {
            connecting.ask(token, question);
            return;
        }
        Search search = new Search(token, peer.get(), question);
        open.put(token, search);
        search.begin();
    }

    void giveUp(long token) {
        Search search = open.remove(token);
        if (search == null) {
            connecting.giveUp(token);
        } else {
            search.end();
        }
    }

    void kept(HostedConnection connection) {
        silent.add(connection.number());
    }

    /** Called when the protocols have received a connection's identify information, or the connection has closed. */
    void heard(HostedConnection connection) {
        if (silent.remove(connection.number())) {
            look();
        }
    }

    /** Fails all pending searches after the world has closed the links. */
    void closed(PeerException cause) {
        List<Search> all = List.copyOf(open.values());
        open.clear();
        all.forEach(search -> search.question.asker().failed(cause));
    }

    /** Checks whether any search should now fail. */
    void look() {
        List.copyOf(open.values()).forEach(Search::look);
    }

    private final class Search implements PeerSearch {
        private final long token;
        private final PeerId peer;
        private final Connecting.Question question;
        private final long endNs;
        private final LinkLoop.Timer timer;
        private final Set<Multiaddr> found = new HashSet<>();
        private final Set<Long> dials = new HashSet<>();
        private @Nullable PeerException failure;
        private long hopeNs;
        private boolean asked;
        private int looking;

        Search(long token, PeerId peer, Connecting.Question question) {
            this.token = token;
            this.peer = peer;
            this.question = question;
            endNs = home.nowNs() + question.timeoutNs();
            timer = home.timer(this::due);
        }

        /** Dials the known addresses and schedules the search for more. */
        void begin() {
            timer.at(home.nowNs() + KNOWN_NS);
            dial(List.of(), Optional.empty());
        }

        private void dial(List<Multiaddr> to, Optional<IpAddress> source) {
            long dial = tokens.getAsLong();
            dials.add(dial);
            long leftNs = Math.max(1, endNs - home.nowNs());
            connecting.ask(
                    dial, new Connecting.Question(Optional.of(peer), to, source, false, leftNs, new Connecting.Asker() {
                        @Override
                        public void reached(HostedConnection connection) {
                            dials.remove(dial);
                            if (open.remove(token) != null) {
                                end();
                                question.asker().reached(connection);
                            }
                        }

                        @Override
                        public void tried(List<SwarmOutput.Unreachable.Attempt> attempts) {
                            question.asker().tried(attempts);
                        }

                        @Override
                        public void failed(PeerException why) {
                            dials.remove(dial);
                            // The failure of a discovered address is more informative than "no address known".
                            failure = failure == null || !to.isEmpty() ? why : failure;
                            due();
                        }
                    }));
        }

        private void due() {
            if (!asked && !isOver()) {
                asked = true;
                hopeNs = Math.min(endNs, home.nowNs() + HOPE_NS);
                protocols.accept(this);
            }
            look();
        }

        private void look() {
            if (isOver() || !asked) {
                return;
            }
            long nowNs = home.nowNs();
            boolean hope = looking > 0 || (nowNs < hopeNs && (joining.getAsBoolean() || !silent.isEmpty()));
            if (nowNs >= endNs || (dials.isEmpty() && !hope)) {
                open.remove(token);
                end();
                question.asker().failed(failure());
            } else {
                timer.at(nowNs < hopeNs ? hopeNs : endNs);
            }
        }

        private PeerException failure() {
            PeerException known = failure;
            return known == null
                    ? new PeerException(PeerException.Code.UNREACHABLE, "timed out while looking for " + peer)
                    : known;
        }

        private void end() {
            timer.at(Env.NEVER);
            List.copyOf(dials).forEach(connecting::giveUp);
            dials.clear();
        }

        @Override
        public PeerId peer() {
            return peer;
        }

        @Override
        public void found(List<Multiaddr> addresses) {
            add(addresses, Optional.empty());
        }

        @Override
        public void foundUntrusted(List<Multiaddr> addresses, IpAddress source) {
            add(addresses, Optional.of(source));
        }

        private void add(List<Multiaddr> addresses, Optional<IpAddress> source) {
            List<Multiaddr> fresh = addresses.stream().filter(found::add).toList();
            if (!isOver() && !fresh.isEmpty()) {
                dial(fresh, source);
            }
        }

        @Override
        public Runnable looking() {
            looking++;
            boolean[] told = new boolean[1];
            return () -> {
                if (!told[0]) {
                    told[0] = true;
                    looking--;
                    look();
                }
            };
        }

        @Override
        public boolean isOver() {
            return !open.containsKey(token);
        }
    }
}

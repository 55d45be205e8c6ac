package dev.starling.peer.streams;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.swarm.SwarmOutput.Unreachable.Attempt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Dials all bootstrap peers at startup, and again with exponential backoff while there are too few connections. Runs on
 * the host's event loop.
 */
final class Bootstrap {
    private static final long SECOND = 1_000_000_000L;
    private static final long FIRST_NS = 2 * SECOND;
    private static final long MAX_NS = 300 * SECOND;
    /** The longest backoff without any connection, when only the bootstrap peers can help. */
    private static final long ALONE_MAX_NS = 30 * SECOND;

    private static final long DIAL_NS = 30 * SECOND;

    /**
     * The maximum number of peers dialed in one round, because a dnsaddr list is controlled by its owner and may be
     * long.
     */
    private static final int PEERS_MAX = 32;

    private static final int ANSWERED_MAX = 1024;

    private final List<Multiaddr> addresses;
    private final int below;
    private final IntSupplier connections;
    private final Predicate<PeerId> connected;
    private final Naming naming;
    private final Consumer<Connecting.Question> ask;
    private final Runnable dialed;
    private final LinkLoop home;
    private final LinkLoop.Timer timer;
    private long backOffNs = FIRST_NS;
    /**
     * The peer that responded at each address without a peer id, so that it is not dialed again while it is connected.
     */
    private final Map<Multiaddr, PeerId> answered = new HashMap<>();

    /** The addresses at which a peer with a different id responded, each with its warning message. */
    private final Map<Multiaddr, String> wrong = new LinkedHashMap<>();

    private final Consumer<? super String> told;
    private int connectionsBefore;
    private boolean begun;
    private boolean waiting;
    private int open;
    private long rounds;
    private long reached;
    private long failed;
    private String lastFailure = "";

    /**
     * The services that the host provides.
     *
     * @param connections returns the number of connections
     * @param connected tests whether a peer is connected
     * @param dialed called when a round of dials has finished
     */
    record Surroundings(
            LinkLoop home,
            Naming naming,
            IntSupplier connections,
            Predicate<PeerId> connected,
            Consumer<Connecting.Question> ask,
            Runnable dialed) {}

    /**
     * @param below the number of connections below which the bootstrap peers are dialed again
     * @param told receives a warning if an address has the wrong peer id
     */
    Bootstrap(List<Multiaddr> addresses, int below, Consumer<? super String> told, Surroundings around) {
        this.told = told;
        this.addresses = List.copyOf(addresses);
        this.below = below;
        home = around.home();
        naming = around.naming();
        connections = around.connections();
        connected = around.connected();
        ask = around.ask();
        dialed = around.dialed();
        timer = home.timer(this::due);
    }

    /** Starts the first round. Called when the host is listening and may dial. */
    void begin() {
        if (!addresses.isEmpty() && !begun) {
            begun = true;
            round();
        }
    }

    /** Returns whether a peer is known to be a bootstrap peer. */
    boolean names(PeerId peer) {
        return answered.containsValue(peer)
                || addresses.stream().anyMatch(address -> address.peerId().equals(Optional.of(peer)));
    }

    /** Returns whether a round of dials is in progress. */
    boolean isDialing() {
        return open > 0;
    }

    /** Returns a human-readable diagnosis if the host has bootstrap addresses but no connection at all. */
    Optional<String> trouble() {
        if (addresses.isEmpty() || connections.getAsInt() > 0) {
            return Optional.empty();
        }
        if (!wrong.isEmpty()) {
            return Optional.of("no bootstrap peer is connected: " + String.join("; ", wrong.values()));
        }
        String what = lastFailure.isEmpty() ? addresses.getFirst() + ": no answer yet" : lastFailure;
        return Optional.of("no bootstrap peer is connected (" + what
                + "): check that one is running and that this network allows outbound connections"
                + " to its port; some allow only ports 80 and 443");
    }

    /** Schedules or cancels the next round after the number of connections has changed. */
    void look() {
        if (!begun || open > 0) {
            return;
        }
        int count = connections.getAsInt();
        boolean alone = count == 0;
        boolean lostAll = alone && connectionsBefore > 0;
        connectionsBefore = count;
        if (count >= below) {
            backOffNs = FIRST_NS;
            waiting = false;
            timer.at(Env.NEVER);
        } else if (!waiting || lostAll) {
            waiting = true;
            // Losing all connections resets the backoff, however long the host has been waiting for more peers.
            backOffNs = lostAll ? FIRST_NS : backOffNs;
            // Jitter prevents a thundering herd when a node with many connections goes down.
            long jitterNs = (long) (backOffNs * (home.random().nextDouble() - 0.5) / 2);
            timer.at(home.nowNs() + backOffNs + jitterNs);
            backOffNs = Math.min(alone ? ALONE_MAX_NS : MAX_NS, 2 * backOffNs);
        }
    }

    private void due() {
        waiting = false;
        if (connections.getAsInt() < below) {
            round();
        } else {
            look();
        }
    }

    private void round() {
        rounds++;
        open = 1;
        List<Multiaddr> named = addresses.stream().filter(Naming::isNamed).toList();
        List<Multiaddr> plain =
                addresses.stream().filter(address -> !Naming.isNamed(address)).toList();
        dial(plain);
        if (!named.isEmpty()) {
            open++;
            naming.resolve(named, DIAL_NS, answer -> {
                dial(answer.all());
                closeOne();
            });
        }
        closeOne();
    }

    private void dial(List<Multiaddr> found) {
        Map<PeerId, List<Multiaddr>> byPeer = new LinkedHashMap<>();
        List<Multiaddr> unnamed = new ArrayList<>();
        for (Multiaddr address : found) {
            address.peerId()
                    .ifPresentOrElse(
                            id -> byPeer.computeIfAbsent(id, none -> new ArrayList<>())
                                    .add(address),
                            () -> unnamed.add(address));
        }
        int dialed = 0;
        for (Map.Entry<PeerId, List<Multiaddr>> one : byPeer.entrySet()) {
            if (!connected.test(one.getKey()) && dialed++ < PEERS_MAX) {
                ask(Optional.of(one.getKey()), one.getValue());
            }
        }
        // Addresses without a peer id may belong to different peers, so each is dialed separately.
        for (Multiaddr address : unnamed) {
            PeerId before = answered.get(address);
            if ((before == null || !connected.test(before)) && dialed++ < PEERS_MAX) {
                ask(Optional.empty(), List.of(address));
            }
        }
    }

    private void ask(Optional<PeerId> peer, List<Multiaddr> to) {
        open++;
        ask.accept(new Connecting.Question(peer, to, false, DIAL_NS, new Outcome(peer, to)));
    }

    private final class Outcome implements Connecting.Asker {
        private final Optional<PeerId> peer;
        private final List<Multiaddr> to;

        private Outcome(Optional<PeerId> peer, List<Multiaddr> to) {
            this.peer = peer;
            this.to = to;
        }

        @Override
        public void tried(List<Attempt> attempts) {
            for (Attempt attempt : attempts) {
                // Other attempted addresses come from the peer store and are not configuration errors.
                to.stream()
                        .filter(address ->
                                address.withoutPeerId().equals(attempt.address().withoutPeerId()))
                        .filter(address -> attempt.code().endsWith("wrong-peer"))
                        .forEach(address -> namesAnother(address, attempt.reason()));
            }
        }

        @Override
        public void reached(HostedConnection connection) {
            reached++;
            if (answered.size() >= ANSWERED_MAX) {
                answered.clear();
            }
            to.forEach(wrong::remove);
            if (peer.isEmpty()) {
                to.forEach(address -> answered.put(address, connection.remote()));
            }
            closeOne();
        }

        @Override
        public void failed(PeerException why) {
            failed++;
            lastFailure = String.valueOf(why.getMessage());
            closeOne();
        }
    }

    private void namesAnother(Multiaddr address, String reason) {
        String sentence = "the peer id in " + address + " does not match the peer at that address (" + reason
                + "); use the address that the peer prints now. A peer keeps its id only with a key or a state folder";
        if (wrong.size() < PEERS_MAX && wrong.putIfAbsent(address, sentence) == null) {
            told.accept(sentence);
        }
    }

    private void closeOne() {
        open--;
        look();
        if (open == 0) {
            dialed.run();
        }
    }

    /** Stops dialing. */
    void stop() {
        begun = false;
        timer.at(Env.NEVER);
    }

    /** Adds this object's counters to {@code all}. */
    void counters(Map<String, Long> all) {
        if (!addresses.isEmpty()) {
            all.put("bootstrap.rounds", rounds);
            all.put("bootstrap.reached", reached);
            all.put("bootstrap.failed", failed);
        }
        if (!wrong.isEmpty()) {
            all.put("bootstrap.wrong-peer", (long) wrong.size());
        }
    }
}

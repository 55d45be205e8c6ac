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
 * The peers to begin with: all of them are dialed at the start, and again whenever there are too few connections, each
 * time after a longer while. On the home loop.
 */
final class Bootstrap {
    private static final long SECOND = 1_000_000_000L;
    private static final long FIRST_NS = 2 * SECOND;
    private static final long MAX_NS = 300 * SECOND;
    /** Without any connection nothing else can help. */
    private static final long ALONE_MAX_NS = 30 * SECOND;

    private static final long DIAL_NS = 30 * SECOND;

    /** Peers of one round: a list behind a name may be long, and is its owner's. */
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
    /** Which peer answered at an address that names none, so that it is not connected to again and again. */
    private final Map<Multiaddr, PeerId> answered = new HashMap<>();

    /** Addresses at which another peer has answered than they name, with that in words. */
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
     * What a host lends it.
     *
     * @param connections how many there are
     * @param connected whether there is one with a peer
     * @param dialed told when a round of dials is over
     */
    record Surroundings(
            LinkLoop home,
            Naming naming,
            IntSupplier connections,
            Predicate<PeerId> connected,
            Consumer<Connecting.Question> ask,
            Runnable dialed) {}

    /**
     * @param below with fewer connections they are dialed again
     * @param told that an address names the wrong peer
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

    /** The host listens, and may dial. */
    void begin() {
        if (!addresses.isEmpty() && !begun) {
            begun = true;
            round();
        }
    }

    /** Whether the peer is one of them, as far as that is known. */
    boolean names(PeerId peer) {
        return answered.containsValue(peer)
                || addresses.stream().anyMatch(address -> address.peerId().equals(Optional.of(peer)));
    }

    /** Whether a round of dials is under way. */
    boolean isDialing() {
        return open > 0;
    }

    /** For people, where there is nobody who could be asked for a peer. */
    Optional<String> trouble() {
        if (addresses.isEmpty() || connections.getAsInt() > 0) {
            return Optional.empty();
        }
        if (!wrong.isEmpty()) {
            return Optional.of("none of the peers to begin with is connected: " + String.join("; ", wrong.values()));
        }
        String what = lastFailure.isEmpty() ? addresses.getFirst() + ": no answer yet" : lastFailure;
        return Optional.of("none of the peers to begin with is connected (" + what
                + "): check that one runs, and that this network lets its port out; some let only 80 and 443 out");
    }

    /** There are more connections, or fewer. */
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
            // However long it had to wait for more peers: this is another matter.
            backOffNs = lostAll ? FIRST_NS : backOffNs;
            // Not all at once when something that many were connected with goes down.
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
        // Each may be another peer's: the first that answers says nothing of the others.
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
                // Others are from the book of peers, and nobody's mistake.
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
        String sentence = "the peer id in " + address + " is not that of the peer which answers there (" + reason
                + "); take the address that it prints now. A peer keeps its id only with a key or a state folder";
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

    /** No more rounds. */
    void stop() {
        begun = false;
        timer.at(Env.NEVER);
    }

    /** Adds its counters. */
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

package dev.starling.lab.search;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Span;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import dev.starling.filesharing.gnutella.handshake.Agreed;
import dev.starling.filesharing.gnutella.handshake.Candidate;
import dev.starling.filesharing.gnutella.handshake.HandshakeMachine;
import dev.starling.filesharing.gnutella.handshake.Standing;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds a Gnutella network of ultrapeers and leaves. Peers arrive one at a time and perform real handshakes with known
 * ultrapeers until they have enough links. A capable peer offers to be an ultrapeer, and becomes one if the remote
 * ultrapeer responds that more are needed.
 */
public final class UltrapeerTopology {
    private static final int LEAF_LINKS = 3;
    private static final int TRIES_MAX = 12;

    private final SplittableRandom random;
    private final int degree;
    private final int leavesMax;
    private final Role[] roles;
    private final int[] leaves;
    private final List<List<Integer>> links = new ArrayList<>();
    private final List<Integer> ultrapeers = new ArrayList<>();
    private long bytes;
    private int refusals;

    /**
     * Builds the network.
     *
     * @param fit the fraction of peers that are capable of being ultrapeers
     * @param degree the maximum number of links from an ultrapeer to other ultrapeers; it opens half as many itself
     * @param leavesMax the maximum number of leaves per ultrapeer
     */
    public UltrapeerTopology(SplittableRandom random, int peers, double fit, int degree, int leavesMax) {
        this.random = random;
        this.degree = degree;
        this.leavesMax = leavesMax;
        roles = new Role[peers];
        leaves = new int[peers];
        for (int i = 0; i < peers; i++) {
            links.add(new ArrayList<>());
        }
        for (int i = 0; i < peers; i++) {
            arrive(i, candidate(fit));
        }
        // Leaves that arrived before there were enough ultrapeers try again.
        for (int i = 0; i < peers; i++) {
            if (roles[i] == Role.LEAF) {
                connect(i, LEAF_LINKS);
            }
        }
    }

    private Candidate candidate(double fit) {
        boolean strong = random.nextDouble() < fit;
        return new Candidate(strong, strong ? Duration.ofHours(5) : Duration.ofMinutes(20), 100, strong ? 50 : 5);
    }

    private void arrive(int peer, Candidate candidate) {
        roles[peer] = candidate.fit() ? Role.ULTRAPEER : Role.LEAF;
        if (ultrapeers.isEmpty()) {
            // There is no ultrapeer to contact yet, so a leaf has to wait.
            if (roles[peer] == Role.ULTRAPEER) {
                ultrapeers.add(peer);
            }
            return;
        }
        connect(peer, Math.max(1, degree / 2));
        if (roles[peer] == Role.LEAF) {
            connect(peer, LEAF_LINKS);
        } else {
            ultrapeers.add(peer);
        }
    }

    private void connect(int peer, int wanted) {
        for (int tries = 0;
                tries < TRIES_MAX && links.get(peer).size() < (roles[peer] == Role.LEAF ? LEAF_LINKS : wanted);
                tries++) {
            int other = ultrapeers.get(random.nextInt(ultrapeers.size()));
            if (other != peer && !links.get(peer).contains(other)) {
                handshake(peer, other);
            }
        }
    }

    private Standing standing(int peer) {
        int toUltrapeers = (int) links.get(peer).stream()
                .filter(other -> roles[other] == Role.ULTRAPEER)
                .count();
        List<Endpoint> others = links.get(peer).stream()
                .filter(other -> roles[other] == Role.ULTRAPEER)
                .map(UltrapeerTopology::address)
                .toList();
        return new Standing(roles[peer], address(peer), leaves[peer], leavesMax, toUltrapeers, degree, others);
    }

    /** Returns the address of a peer. */
    public static Endpoint address(int peer) {
        return new Endpoint(IpAddress.ofIpv4((10 << 24) + peer), 6346);
    }

    private void handshake(int peer, int other) {
        Side one = new Side(new HandshakeMachine(true, standing(peer), "Starling/0.1"));
        Side two = new Side(new HandshakeMachine(false, standing(other), "Starling/0.1"));
        one.on(new LayerInput.Begin());
        two.on(new LayerInput.Begin());
        while (one.pass(two)) {
            two.pass(one);
        }
        bytes += one.sent + two.sent;
        if (one.agreed == null || two.agreed == null) {
            refusals++;
            return;
        }
        if (roles[peer] != one.agreed.self()) {
            // The peer is demoted to a leaf, so its ultrapeer links are closed.
            links.get(peer).forEach(was -> links.get(was).removeIf(link -> link == peer));
            links.get(peer).clear();
            roles[peer] = one.agreed.self();
        }
        links.get(peer).add(other);
        links.get(other).add(peer);
        if (roles[peer] == Role.LEAF) {
            leaves[other]++;
        }
    }

    public Role role(int peer) {
        return roles[peer];
    }

    public List<Integer> links(int peer) {
        return links.get(peer);
    }

    public int ultrapeers() {
        return ultrapeers.size();
    }

    /** Returns the number of links between ultrapeers, counting each once. */
    public int ultrapeerLinks() {
        int ends = 0;
        for (int peer : ultrapeers) {
            for (int other : links.get(peer)) {
                ends += roles[other] == Role.ULTRAPEER ? 1 : 0;
            }
        }
        return ends / 2;
    }

    /** Returns the total size of all handshakes in bytes. */
    public long bytes() {
        return bytes;
    }

    /** Returns the number of refused handshakes. */
    public int refusals() {
        return refusals;
    }

    /** One side of a handshake, with the output that has not yet been delivered to the other side. */
    private static final class Side implements Env<LayerOutput<Agreed>> {
        private final HandshakeMachine machine;
        private final List<ByteBuffer> pending = new ArrayList<>();
        private @Nullable Agreed agreed;
        private long sent;

        Side(HandshakeMachine machine) {
            this.machine = machine;
        }

        void on(LayerInput input) {
            machine.handle(input, this);
        }

        boolean pass(Side to) {
            List<ByteBuffer> all = List.copyOf(pending);
            pending.clear();
            all.forEach(data -> to.on(new LayerInput.FromBelow(data)));
            return !all.isEmpty();
        }

        @Override
        public void out(LayerOutput<Agreed> output) {
            switch (output) {
                case LayerOutput.Down<Agreed> out -> {
                    sent += out.data().remaining();
                    pending.add(ByteBuffer.allocate(out.data().remaining())
                            .put(out.data())
                            .flip());
                }
                case LayerOutput.Ready<Agreed> out -> agreed = out.result();
                case LayerOutput.Up<Agreed> out -> {}
                case LayerOutput.End<Agreed> out -> {}
                case LayerOutput.Fail<Agreed> out -> {}
            }
        }

        @Override
        public long nowNs() {
            return 0;
        }

        @Override
        public long epochMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            throw new IllegalStateException("a handshake must not use random numbers");
        }

        @Override
        public Span span() {
            return Span.NONE;
        }
    }
}

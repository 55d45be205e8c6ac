package quorum;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.rpc.RpcMethod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A client of a linearizable store without a leader, after Attiya, Bar-Noy and Dolev (ABD). Each operation queries a majority of the
 * replicas, and then stores a version on a majority. Its methods block, and are thread-safe.
 */
public final class Client {
    /** Too few replicas have responded in time. */
    public static final class NoQuorumException extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean mayTakeEffect;

        private NoQuorumException(boolean mayTakeEffect) {
            super("no majority of the replicas has responded within " + TIMEOUT.toSeconds() + " s");
            this.mayTakeEffect = mayTakeEffect;
        }

        /** Returns false if the operation has sent no value to any replica. */
        public boolean mayTakeEffect() {
            return mayTakeEffect;
        }
    }

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final World world;
    private final Peer peer;
    private final List<PeerId> replicas;

    public Client(World world, Peer peer, List<PeerId> replicas) {
        this.world = world;
        this.peer = peer;
        this.replicas = replicas;
    }

    /** Returns the value of a key, which is 0 until its first write. */
    public int get(String key) throws NoQuorumException {
        Versioned latest = query(key);
        // This version may have reached only a minority, and no later read may return an older one.
        store(key, latest);
        return latest.value();
    }

    /** Sets the value of a key. */
    public void put(String key, int value) throws NoQuorumException {
        long counter = query(key).counter() + 1;
        store(key, new Versioned(counter, world.random().nextLong(), value));
    }

    private Versioned query(String key) throws NoQuorumException {
        if (!key.matches("\\w+")) {
            throw new IllegalArgumentException("the key \"" + key + "\" is invalid; use ASCII letters, digits and '_'");
        }
        return callMajority(Replica.QUERY, key).stream()
                .map(Versioned::decode)
                .max(Versioned.ORDER)
                .orElseThrow();
    }

    private void store(String key, Versioned value) throws NoQuorumException {
        callMajority(Replica.STORE, key + " " + value.encode());
    }

    /** Calls all replicas, and returns as soon as a majority has succeeded. */
    private List<String> callMajority(RpcMethod<String, String> method, String request) throws NoQuorumException {
        List<String> responses = new CopyOnWriteArrayList<>();
        Pending<List<String>> majority = world.pending();
        for (PeerId replica : replicas) {
            method.callAsync(peer, replica, request, TIMEOUT).onValue(response -> {
                responses.add(response);
                if (responses.size() > replicas.size() / 2) {
                    majority.complete(List.copyOf(responses));
                }
            });
        }
        return majority.await(TIMEOUT).orElseThrow(() -> new NoQuorumException(method == Replica.STORE));
    }
}

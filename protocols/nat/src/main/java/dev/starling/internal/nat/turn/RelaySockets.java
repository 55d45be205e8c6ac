package dev.starling.internal.nat.turn;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Opens and closes the relay sockets. Some clients request an even port, and optionally the next one (RFC 8656 §7.2,
 * EVEN-PORT, for RTP and RTCP). Such ports are found by retrying with the ports that the operating system assigns.
 */
final class RelaySockets {
    /** The number of the first relay socket. Lower numbers are the server's listening sockets. */
    static final int FIRST = 4;

    private static final int TRIES = 8;
    private static final int NONE = -1;

    /** The kind of port that is requested. */
    enum PortRequirement {
        ANY,
        EVEN,
        /** An even port and the next one. */
        PAIR
    }

    /** One relay socket, or a pair of them. */
    record RelayPort(int socket, Endpoint local, int next) {
        boolean isPair() {
            return next != NONE;
        }
    }

    /** The callback for a socket request. One of its methods is called once, during a later input. */
    interface Callback {
        void onOpened(RelayPort relayPort, Env<? super DatagramOutput<Void>> env);

        void onUnavailable(Env<? super DatagramOutput<Void>> env);
    }

    /** A socket request in progress. {@code first} is the even socket of a pair whose second socket is being opened. */
    private record Search(PortRequirement port, int triesLeft, int first, Endpoint local, Callback callback) {}

    private final BitSet taken = new BitSet();
    private final BitSet broken = new BitSet();
    private final Map<Integer, Search> searches = new HashMap<>();

    RelaySockets() {
        taken.set(0, FIRST);
    }

    void find(PortRequirement port, Callback callback, Env<? super DatagramOutput<Void>> env) {
        open(0, new Search(port, TRIES, NONE, new Endpoint(IpAddress.ANY, 0), callback), env);
    }

    private void open(int port, Search search, Env<? super DatagramOutput<Void>> env) {
        int socket = taken.nextClearBit(FIRST);
        taken.set(socket);
        searches.put(socket, search);
        env.out(new DatagramOutput.OpenSocket<>(socket, port));
    }

    void opened(int socket, Endpoint local, Env<? super DatagramOutput<Void>> env) {
        Search search = searches.remove(socket);
        if (search == null) {
            return;
        }
        boolean odd = (local.port() & 1) == 1;
        if (search.first != NONE) {
            search.callback.onOpened(new RelayPort(search.first, search.local, socket), env);
        } else if (search.port == PortRequirement.ANY || (search.port == PortRequirement.EVEN && !odd)) {
            search.callback.onOpened(new RelayPort(socket, local, NONE), env);
        } else if (odd) {
            close(socket, env);
            retry(local.port() - 1, search, env);
        } else {
            open(local.port() + 1, new Search(search.port, search.triesLeft, socket, local, search.callback), env);
        }
    }

    void failed(int socket, Env<? super DatagramOutput<Void>> env) {
        Search search = searches.remove(socket);
        if (search == null) {
            // The socket was already open. Its number stays reserved for its owner, or another client would receive the
            // owner's datagrams.
            broken.set(socket, taken.get(socket));
            return;
        }
        taken.clear(socket);
        if (search.first != NONE) {
            close(search.first, env);
        }
        if (search.port == PortRequirement.ANY) {
            search.callback.onUnavailable(env);
        } else {
            retry(0, search, env);
        }
    }

    private void retry(int port, Search search, Env<? super DatagramOutput<Void>> env) {
        if (search.triesLeft == 0) {
            search.callback.onUnavailable(env);
        } else {
            open(port, new Search(search.port, search.triesLeft - 1, NONE, search.local, search.callback), env);
        }
    }

    /** Returns whether the socket has failed since it was opened. */
    boolean isBroken(int socket) {
        return broken.get(socket);
    }

    void close(int socket, Env<? super DatagramOutput<Void>> env) {
        broken.clear(socket);
        taken.clear(socket);
        env.out(new DatagramOutput.CloseSocket<>(socket));
    }
}

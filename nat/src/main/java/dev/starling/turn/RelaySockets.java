package dev.starling.turn;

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
    enum Port {
        ANY,
        EVEN,
        /** An even port and the next one. */
        PAIR
    }

    /** One relay socket, or a pair of them. */
    record Lot(int socket, Endpoint at, int next) {
        boolean isPair() {
            return next != NONE;
        }
    }

    /** The callback for a socket request. One of its methods is called once, during a later input. */
    interface Answer {
        void found(Lot lot, Env<? super DatagramOutput<Void>> env);

        void none(Env<? super DatagramOutput<Void>> env);
    }

    /** A socket request in progress. {@code first} is the even socket of a pair whose second socket is being opened. */
    private record Search(Port port, int triesLeft, int first, Endpoint at, Answer answer) {}

    private final BitSet taken = new BitSet();
    private final BitSet broken = new BitSet();
    private final Map<Integer, Search> searches = new HashMap<>();

    RelaySockets() {
        taken.set(0, FIRST);
    }

    void find(Port port, Answer answer, Env<? super DatagramOutput<Void>> env) {
        open(0, new Search(port, TRIES, NONE, new Endpoint(IpAddress.ANY, 0), answer), env);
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
            search.answer.found(new Lot(search.first, search.at, socket), env);
        } else if (search.port == Port.ANY || (search.port == Port.EVEN && !odd)) {
            search.answer.found(new Lot(socket, local, NONE), env);
        } else if (odd) {
            close(socket, env);
            again(local.port() - 1, search, env);
        } else {
            open(local.port() + 1, new Search(search.port, search.triesLeft, socket, local, search.answer), env);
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
        if (search.port == Port.ANY) {
            search.answer.none(env);
        } else {
            again(0, search, env);
        }
    }

    private void again(int port, Search search, Env<? super DatagramOutput<Void>> env) {
        if (search.triesLeft == 0) {
            search.answer.none(env);
        } else {
            open(port, new Search(search.port, search.triesLeft - 1, NONE, search.at, search.answer), env);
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

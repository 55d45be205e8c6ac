package dev.starling.turn;

import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The sockets that are lent. Some clients want an even port, and the next one, too (RFC 8656 §7.2, EVEN-PORT: RTP and RTCP); those
 * are looked for among what the system gives.
 */
final class RelaySockets {
    /** Those before are the server's own. */
    static final int FIRST = 4;

    private static final int TRIES = 8;
    private static final int NONE = -1;

    /** Which ports are wanted. */
    enum Port {
        ANY,
        EVEN,
        /** An even one and the next. */
        PAIR
    }

    /** One or two sockets. */
    record Lot(int socket, Endpoint at, int next) {
        boolean isPair() {
            return next != NONE;
        }
    }

    /** Told once, in a later input. */
    interface Answer {
        void found(Lot lot, Env<? super DatagramOutput<Void>> env);

        void none(Env<? super DatagramOutput<Void>> env);
    }

    /** A search for sockets; {@code first} is the even one of a pair whose second is being opened. */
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
            // It was open: its number stays with whoever has it, or another client would get what is meant for him.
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

    /** Whether it has failed since it was opened. */
    boolean isBroken(int socket) {
        return broken.get(socket);
    }

    void close(int socket, Env<? super DatagramOutput<Void>> env) {
        broken.clear(socket);
        taken.clear(socket);
        env.out(new DatagramOutput.CloseSocket<>(socket));
    }
}

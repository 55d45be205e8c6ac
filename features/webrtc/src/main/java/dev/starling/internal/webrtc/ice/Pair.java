package dev.starling.internal.webrtc.ice;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** A candidate pair and the state of its checks (RFC 8445 §6.1.2). */
final class Pair {
    private static final int TRANSACTIONS_MAX = 8;

    /** A request that awaits its response. */
    record Transaction(Bytes id, boolean controlling, boolean nominating) {}

    final Base base;
    /** The remote candidate. A signalled one replaces a peer-reflexive one with the same address. */
    Candidate remote;
    /** The time of the next request. */
    long dueNs;
    /** The number of requests since the last response or trigger. */
    int attempts;
    /** The time of the last success response, or {@link Env#NEVER}. */
    long answeredNs = Env.NEVER;

    /** The bytes that the requests from the remote address permit us to send to it before it has responded. */
    long creditBytes;
    /** The number of checks that the {@link CheckBudget} has paid for. */
    int unsolicited;

    boolean signalled;
    boolean requestReceived;
    boolean nominated;

    private final ArrayDeque<Transaction> transactions = new ArrayDeque<>(2);

    Pair(Base base, Candidate remote, long dueNs) {
        this.base = base;
        this.remote = remote;
        this.dueNs = dueNs;
    }

    boolean isValid() {
        return answeredNs != Env.NEVER;
    }

    boolean isRelayed() {
        return base.isRelayed() || remote.type() == Candidate.Type.RELAYED;
    }

    /** Returns the pair priority (§6.1.2.3). */
    long priority(boolean controlling) {
        long local = (base.isRelayed() ? Candidate.Type.RELAYED : Candidate.Type.HOST).priority(0);
        boolean controllingIsHigher = controlling ? local > remote.priority() : remote.priority() > local;
        return (Math.min(local, remote.priority()) << 32)
                + 2 * Math.max(local, remote.priority())
                + (controllingIsHigher ? 1 : 0);
    }

    void sent(Transaction transaction) {
        attempts++;
        transactions.add(transaction);
        if (transactions.size() > TRANSACTIONS_MAX) {
            transactions.remove();
        }
    }

    /** Removes and returns the transaction with an id, or returns null. */
    @Nullable
    Transaction take(Bytes id) {
        for (Iterator<Transaction> all = transactions.iterator(); all.hasNext(); ) {
            Transaction transaction = all.next();
            if (transaction.id().equals(id)) {
                all.remove();
                return transaction;
            }
        }
        return null;
    }
}

package dev.starling.internal.ipfs.exchange;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.ipfs.bitswap.BitswapCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Accounts for the memory of inbound messages, from their length prefix until the host has processed them. A peer may have many streams,
 * because Kubo opens one for each response. Thread-safe.
 */
final class InboundMemory {
    /** The limit for the incomplete messages of one peer, which is above the largest request window. */
    private static final long INCOMPLETE_PER_PEER_BYTES = 32 << 20;
    /** The limit for all peers together. Above it, only peers that were asked for blocks may begin a large message. */
    private static final long INCOMPLETE_BYTES = 64 << 20;

    private static final int SMALL_MESSAGE_BYTES = 4 << 10;
    /** A peer's streams are not read while this much of its data waits for hashing. */
    private static final long WAITING_PER_PEER_BYTES = 8 << 20;

    private static final class Account {
        long incomplete;
        long waiting;
        final List<Runnable> suspended = new ArrayList<>(0);
    }

    private final Map<PeerId, Account> accounts = new HashMap<>();
    private final Set<PeerId> providers = new HashSet<>();
    private final long incompleteMax;
    /** The limit that also applies to providers. One provider can always use its whole window. */
    private final long requestedMax;

    private long incomplete;

    InboundMemory(HeapBudgets budgets) {
        incompleteMax = Math.min(INCOMPLETE_BYTES, budgets.limitBytes(HeapBudgets.Use.BITSWAP_INBOUND));
        requestedMax =
                incompleteMax + Math.max(INCOMPLETE_PER_PEER_BYTES, budgets.limitBytes(HeapBudgets.Use.READ_AHEAD));
    }

    /** Describes the limit for the log. */
    Limit limit() {
        return new Limit(
                "bitswap-received-memory",
                "refused a Bitswap message",
                (incompleteMax >> 20) + " MiB of incomplete messages, and " + (BitswapCodec.MESSAGE_BYTES_MAX >> 20)
                        + " MiB of a peer that was not asked for blocks",
                "if downloads stall, raise the JVM's heap size (-Xmx)");
    }

    /** Sets whether blocks have been requested from a peer. */
    synchronized void expectBlocks(PeerId peer, boolean expected) {
        if (expected) {
            providers.add(peer);
        } else {
            providers.remove(peer);
        }
    }

    /** Returns whether a peer may begin a message of this size, and accounts for it if so. */
    synchronized boolean begin(PeerId peer, int bytes) {
        Account account = accounts.computeIfAbsent(peer, unknown -> new Account());
        boolean provider = providers.contains(peer);
        boolean admitted = account.incomplete + bytes
                        <= (provider ? INCOMPLETE_PER_PEER_BYTES : BitswapCodec.MESSAGE_BYTES_MAX)
                && (bytes <= SMALL_MESSAGE_BYTES || incomplete + bytes <= (provider ? requestedMax : incompleteMax));
        if (admitted) {
            account.incomplete += bytes;
            incomplete += bytes;
        }
        forgetIfEmpty(peer, account);
        return admitted;
    }

    /** Releases a message that is complete or abandoned. */
    synchronized void end(PeerId peer, int bytes) {
        Account account = accounts.computeIfAbsent(peer, unknown -> new Account());
        account.incomplete -= bytes;
        incomplete -= bytes;
        forgetIfEmpty(peer, account);
    }

    /** Accounts for a message that waits. Returns true if the stream must stop reading until {@code resume} is called. */
    synchronized boolean enqueue(PeerId peer, int bytes, Runnable resume) {
        Account account = accounts.computeIfAbsent(peer, unknown -> new Account());
        account.waiting += bytes;
        return account.waiting > WAITING_PER_PEER_BYTES && account.suspended.add(resume);
    }

    /** Releases a message that has been processed. */
    void dequeue(PeerId peer, int bytes) {
        List<Runnable> resumed = List.of();
        synchronized (this) {
            Account account = Objects.requireNonNull(accounts.get(peer));
            account.waiting -= bytes;
            if (account.waiting <= WAITING_PER_PEER_BYTES / 2) {
                resumed = List.copyOf(account.suspended);
                account.suspended.clear();
            }
            forgetIfEmpty(peer, account);
        }
        resumed.forEach(Runnable::run);
    }

    private void forgetIfEmpty(PeerId peer, Account account) {
        if (account.incomplete == 0 && account.waiting == 0) {
            accounts.remove(peer);
        }
    }
}

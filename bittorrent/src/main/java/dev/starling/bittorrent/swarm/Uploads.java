package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.wire.WireCodec;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.bittorrent.wire.WireMessage.Block;
import dev.starling.core.Env;
import dev.starling.tables.TokenBucket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What others have asked for and get: as much at a time as a connection carries, and no more a second than we are to give. */
final class Uploads {
    private static final int ASKS_MAX = 500;
    private static final int BLOCK_BYTES_MAX = WireCodec.LONG_BLOCK_BYTES;
    /** On its way to one peer at a time. */
    private static final int LEAVING_MAX = 1 << 20;

    private final @Nullable TokenBucket bucket;
    private long sent;
    private long blocks;
    private long againNs = Env.NEVER;

    Uploads(long bytesPerSecond) {
        bucket = bytesPerSecond == 0
                ? null
                : TokenBucket.perSecond(bytesPerSecond, Math.max(bytesPerSecond, BLOCK_BYTES_MAX));
    }

    long sent() {
        return sent;
    }

    long deadlineNs() {
        return againNs;
    }

    void asked(Partner by, Block block, Picker picker, Env<? super TorrentOutput> env) {
        boolean there = block.piece() >= 0
                && block.piece() < picker.pieces()
                && block.begin() >= 0
                && block.length() > 0
                && block.length() <= BLOCK_BYTES_MAX
                && (long) block.begin() + block.length() <= picker.givenOf(block.piece())
                && picker.has(block.piece());
        if (!there || !by.letIn || by.asks.size() >= ASKS_MAX) {
            reject(by, block, env);
            return;
        }
        by.asks.add(block);
        serve(by, env);
    }

    /** Where they know that answer. */
    static void reject(Partner by, Block block, Env<? super TorrentOutput> env) {
        if (by.theirs.fast()) {
            env.out(new TorrentOutput.Send(by.peer, new WireMessage.Reject(block)));
        }
    }

    void cancelled(Partner by, Block block, Env<? super TorrentOutput> env) {
        if (by.asks.remove(block)) {
            reject(by, block, env);
        }
    }

    /** They are not let in any more. */
    void refuse(Partner partner, Env<? super TorrentOutput> env) {
        partner.asks.forEach(block -> reject(partner, block, env));
        partner.asks.clear();
    }

    void served(Partner to, int bytes, Env<? super TorrentOutput> env) {
        to.leaving -= bytes;
        serve(to, env);
    }

    private static boolean isWaiting(Partner to) {
        return !to.asks.isEmpty() && to.leaving < LEAVING_MAX;
    }

    private void serve(Partner to, Env<? super TorrentOutput> env) {
        // Where others wait for their turn already, nobody goes before them.
        while (againNs == Env.NEVER && isWaiting(to)) {
            serveOne(to, env);
        }
    }

    private void serveOne(Partner to, Env<? super TorrentOutput> env) {
        Block block = to.asks.getFirst();
        if (bucket != null && !bucket.take(block.length(), env.nowNs())) {
            againNs = bucket.nextNs(block.length());
            return;
        }
        to.asks.removeFirst();
        to.leaving += block.length();
        to.saidAtNs = env.nowNs();
        to.tradedAtNs = env.nowNs();
        to.served = ++blocks;
        sent += block.length();
        env.out(new TorrentOutput.Serve(to.peer, block));
    }

    /** One block each, as long as there is room; who has waited longest is first. */
    void tick(Collection<Partner> partners, Env<? super TorrentOutput> env) {
        if (env.nowNs() < againNs) {
            return;
        }
        againNs = Env.NEVER;
        List<Partner> waiting = new ArrayList<>(partners);
        waiting.sort(Comparator.comparingLong(one -> one.served));
        waiting.removeIf(one -> !isWaiting(one));
        while (againNs == Env.NEVER && !waiting.isEmpty()) {
            for (Partner one : waiting) {
                if (againNs == Env.NEVER) {
                    serveOne(one, env);
                }
            }
            waiting.removeIf(one -> !isWaiting(one));
        }
    }
}

package dev.starling.internal.torrent.swarm;

import dev.starling.core.Env;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.torrent.wire.WireCodec;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.internal.torrent.wire.WireMessage.Block;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves the peers' block requests, with a limit on the bytes in flight per peer and an optional total rate limit. */
final class BlockUploader {
    private static final int REQUESTS_MAX = 500;
    private static final int BLOCK_BYTES_MAX = WireCodec.LONG_BLOCK_BYTES;
    /** The limit on bytes in flight to one peer. */
    private static final int IN_FLIGHT_BYTES_MAX = 1 << 20;

    /** The highest rate that a token bucket can count. A higher limit has the same effect. */
    private static final long RATE_MAX = 8L << 30;

    /** The uploads to one peer. */
    static final class PeerQueue {
        private final ArrayDeque<Block> requests = new ArrayDeque<>();
        private int bytesInFlight;
        /** The sequence number of the last block that was uploaded to the peer. */
        private long served;
    }

    private final @Nullable TokenBucket bucket;
    private long sent;
    private long blocks;
    private long againNs = Env.NEVER;
    /** The tokens that were already taken for a block that is still waiting. */
    private int prepaidBytes;

    BlockUploader(long bytesPerSecond) {
        long rate = Math.min(bytesPerSecond, RATE_MAX);
        bucket = rate == 0 ? null : TokenBucket.perSecond(rate, Math.max(rate, WireCodec.BLOCK_BYTES));
    }

    long sent() {
        return sent;
    }

    long deadlineNs() {
        return againNs;
    }

    void onRequest(SwarmPeer by, Block block, PiecePicker picker, Env<? super TorrentOutput> env) {
        boolean there = block.piece() >= 0
                && block.piece() < picker.pieces()
                && block.begin() >= 0
                && block.length() > 0
                && block.length() <= BLOCK_BYTES_MAX
                && (long) block.begin() + block.length() <= picker.requestableBytesOf(block.piece())
                && picker.has(block.piece());
        if (!there || !by.choking.isUnchoked() || by.uploads.requests.size() >= REQUESTS_MAX) {
            reject(by, block, env);
            return;
        }
        by.uploads.requests.add(block);
        serve(by, env);
    }

    /** Sends Reject if the peer supports the Fast Extension. */
    static void reject(SwarmPeer by, Block block, Env<? super TorrentOutput> env) {
        if (by.handshake.fast()) {
            env.out(new TorrentOutput.Send(by.peer, new WireMessage.Reject(block)));
        }
    }

    void cancelled(SwarmPeer by, Block block, Env<? super TorrentOutput> env) {
        if (by.uploads.requests.remove(block)) {
            reject(by, block, env);
        }
    }

    /** Rejects the queued requests of a peer that was choked. */
    void refuse(SwarmPeer partner, Env<? super TorrentOutput> env) {
        partner.uploads.requests.forEach(block -> reject(partner, block, env));
        partner.uploads.requests.clear();
    }

    void served(SwarmPeer to, int bytes, Env<? super TorrentOutput> env) {
        to.uploads.bytesInFlight -= bytes;
        serve(to, env);
    }

    private static boolean isWaiting(SwarmPeer to) {
        return !to.uploads.requests.isEmpty() && to.uploads.bytesInFlight < IN_FLIGHT_BYTES_MAX;
    }

    private void serve(SwarmPeer to, Env<? super TorrentOutput> env) {
        // While peers are waiting for the rate limit, no other request overtakes them.
        while (againNs == Env.NEVER && isWaiting(to)) {
            serveOne(to, env);
        }
    }

    private void serveOne(SwarmPeer to, Env<? super TorrentOutput> env) {
        Block block = to.uploads.requests.getFirst();
        if (bucket != null && !pay(bucket, block.length(), env.nowNs())) {
            return;
        }
        to.uploads.requests.removeFirst();
        to.uploads.bytesInFlight += block.length();
        to.liveness.onSent(env.nowNs());
        to.tradedAtNs = env.nowNs();
        to.uploads.served = ++blocks;
        sent += block.length();
        env.out(new TorrentOutput.Serve(to.peer, block));
    }

    /**
     * Takes the tokens for a block, or returns false and sets the time of the next attempt. A long block is paid in parts,
     * because a bucket that could hold it would let a low limit be exceeded by minutes of traffic.
     */
    private boolean pay(TokenBucket limit, int bytes, long nowNs) {
        while (prepaidBytes < bytes) {
            int part = Math.min(bytes - prepaidBytes, WireCodec.BLOCK_BYTES);
            if (!limit.take(part, nowNs)) {
                againNs = limit.nextNs(part);
                return false;
            }
            prepaidBytes += part;
        }
        // Any remainder was taken for a request that has been withdrawn. Keeping it would allow a long burst.
        prepaidBytes = 0;
        return true;
    }

    /** Serves one block per peer while the rate limit allows it, starting with the peer that has waited longest. */
    void tick(Collection<SwarmPeer> partners, Env<? super TorrentOutput> env) {
        if (env.nowNs() < againNs) {
            return;
        }
        againNs = Env.NEVER;
        List<SwarmPeer> waiting = new ArrayList<>(partners);
        waiting.sort(Comparator.comparingLong(one -> one.uploads.served));
        waiting.removeIf(one -> !isWaiting(one));
        while (againNs == Env.NEVER && !waiting.isEmpty()) {
            for (SwarmPeer one : waiting) {
                if (againNs == Env.NEVER) {
                    serveOne(one, env);
                }
            }
            waiting.removeIf(one -> !isWaiting(one));
        }
    }
}

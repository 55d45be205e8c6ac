package dev.starling.internal.torrent.swarm;

import dev.starling.core.Env;
import dev.starling.internal.torrent.wire.WireCodec;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.internal.torrent.wire.WireMessage.Block;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Requests blocks from peers and handles the responses. */
final class BlockDownloader {

    private static final long UNREQUESTED_BYTES_MAX = 4 << 20;

    /** The window, about 1 MB/s, from which a peer gets requests for long blocks if it supports them. */
    private static final int FAST_WINDOW = 128;

    private final Collection<SwarmPeer> partners;
    private final CorruptionTracker corruption;
    private long received;
    private long wasted;

    /**
     * Creates the downloader.
     *
     * @param partners a live view of the connected peers
     */
    BlockDownloader(Collection<SwarmPeer> partners, CorruptionTracker corruption) {
        this.partners = partners;
        this.corruption = corruption;
    }

    long received() {
        return received;
    }

    long wasted() {
        return wasted;
    }

    void waste(int bytes) {
        wasted += bytes;
    }

    /**
     * Fills the request windows of all peers. Snubbed peers come last, so that they do not take back the blocks that
     * they failed to deliver.
     */
    void requestFromAll(PiecePicker picker, Env<? super TorrentOutput> env) {
        partners.stream()
                .filter(partner -> !partner.window.isSnubbed())
                .forEach(partner -> request(partner, picker, env));
        partners.stream()
                .filter(partner -> partner.window.isSnubbed())
                .forEach(partner -> request(partner, picker, env));
    }

    void request(SwarmPeer partner, PiecePicker picker, Env<? super TorrentOutput> env) {
        int blocks = Math.min(partner.window.size(), partner.extensions.requestsMax);
        // No block is longer than a piece.
        long longest = Math.min(partner.extensions.blockBytesMax, picker.requestableBytesOf(0));
        int together = blocks < FAST_WINDOW
                ? 1
                : Math.clamp(longest, PiecePicker.BLOCK_BYTES, WireCodec.LONG_BLOCK_BYTES) / PiecePicker.BLOCK_BYTES;
        int window = blocks / together;
        // Requests are sent in batches.
        if (partner.choked || !partner.interested || partner.window.requested.size() > window - window / 4 - 1) {
            return;
        }
        while (partner.window.requested.size() < window) {
            Optional<Block> next = picker.next(partner, together, env.random());
            if (next.isEmpty()) {
                return;
            }
            partner.window.add(next.get(), env.nowNs());
            partner.send(new WireMessage.Request(next.get()), env);
        }
    }

    /** Makes a peer's outstanding blocks available to other peers. */
    void release(SwarmPeer partner, PiecePicker picker) {
        partner.window.requested.forEach(block -> {
            picker.release(block);
            partner.window.markLate(block);
        });
        partner.window.requested.clear();
        picker.leave(partner);
    }

    /**
     * Handles a rejected request. No replacement is requested before the next tick, because the peer may reject that
     * too.
     */
    static void refused(SwarmPeer by, Block block, PiecePicker picker) {
        by.window.removeLate(block);
        if (by.window.requested.remove(block)) {
            picker.release(block);
            picker.leave(by);
        }
    }

    /**
     * Handles a received block.
     *
     * @return false if the peer has sent too much unrequested data
     */
    boolean onBlock(SwarmPeer from, WireMessage.Data data, PiecePicker picker, Env<? super TorrentOutput> env) {
        received += data.length();
        boolean asked = from.window.requested.remove(block(data));
        if (!asked && !from.window.removeLate(block(data))) {
            return onUnrequested(from, data.length());
        }
        boolean othersFree = false;
        // A late block crossed a Cancel or arrived after its timeout, so parts of it may already be present.
        for (WireMessage.Data part : asked && !corruption.isHashingBlocks() ? List.of(data) : standardBlocks(data)) {
            if (asked || picker.reclaim(block(part))) {
                othersFree |= take(from, part, picker, env);
            } else {
                wasted += part.length();
            }
        }
        // This runs after all parts, because otherwise the next part would be requested.
        if (othersFree) {
            requestFromAll(picker, env);
        } else {
            request(from, picker, env);
        }
        return true;
    }

    private static Block block(WireMessage.Data data) {
        return new Block(data.piece(), data.begin(), data.length());
    }

    private static List<WireMessage.Data> standardBlocks(WireMessage.Data data) {
        if (data.length() <= PiecePicker.BLOCK_BYTES) {
            return List.of(data);
        }
        List<WireMessage.Data> parts = new ArrayList<>();
        for (int at = 0; at < data.length(); at += PiecePicker.BLOCK_BYTES) {
            int from = data.offset() + at;
            byte[] bytes = Arrays.copyOfRange(
                    data.bytes(), from, Math.min(from + PiecePicker.BLOCK_BYTES, data.bytes().length));
            parts.add(new WireMessage.Data(data.piece(), data.begin() + at, bytes, 0));
        }
        return parts;
    }

    /** Stores a block, and returns whether requests to other peers were cancelled. */
    private boolean take(SwarmPeer from, WireMessage.Data data, PiecePicker picker, Env<? super TorrentOutput> env) {
        Block block = block(data);
        int blocks = Math.ceilDiv(data.length(), PiecePicker.BLOCK_BYTES);
        from.choking.onReceived(data.length());
        from.window.onBlocks(blocks, env.nowNs());
        from.tradedAtNs = env.nowNs();
        PiecePicker.Arrival arrival = picker.onBlock(block);
        if (arrival != PiecePicker.Arrival.KNOWN) {
            corruption.recordBlock(from, data);
        }
        switch (arrival) {
            case KNOWN -> wasted += data.length();
            case NEW -> env.out(new TorrentOutput.Write(data));
            case NEW_ASKED_OF_MORE -> {
                env.out(new TorrentOutput.Write(data));
                partners.forEach(other -> cancelOverlapping(other, block, picker, env));
            }
        }
        if (picker.isFullyReceived(data.piece())) {
            env.out(new TorrentOutput.Check(data.piece()));
        }
        return arrival == PiecePicker.Arrival.NEW_ASKED_OF_MORE;
    }

    /** Cancels a peer's requests that overlap a received block. */
    private static void cancelOverlapping(
            SwarmPeer other, Block came, PiecePicker picker, Env<? super TorrentOutput> env) {
        List<Block> needless =
                other.window.requested.stream().filter(came::overlaps).toList();
        for (Block block : needless) {
            other.window.requested.remove(block);
            picker.release(block);
            other.window.markLate(block);
            other.send(new WireMessage.Cancel(block), env);
        }
    }

    boolean onUnrequested(SwarmPeer from, int bytes) {
        wasted += bytes;
        from.unrequestedBytes += bytes;
        return from.unrequestedBytes <= UNREQUESTED_BYTES_MAX;
    }

    /** Adjusts a peer's window and detects snubbing. Called once per second. */
    void tick(SwarmPeer partner, PiecePicker picker, Env<? super TorrentOutput> env) {
        if (partner.window.tick(env.nowNs())) {
            partner.window.requested.forEach(block -> partner.send(new WireMessage.Cancel(block), env));
            release(partner, picker);
            requestFromAll(picker, env);
        }
        request(partner, picker, env);
    }
}

package dev.starling.bittorrent.swarm;

import dev.starling.bittorrent.wire.WireCodec;
import dev.starling.bittorrent.wire.WireMessage;
import dev.starling.bittorrent.wire.WireMessage.Block;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Requests blocks from peers and handles the responses. */
final class Downloads {
    /**
     * The snub timeout. A peer that delivers nothing for this long gets one request at a time, and its other blocks are
     * reassigned.
     */
    private static final long SLOW_NS = 20_000_000_000L;

    private static final long UNASKED_MAX = 4 << 20;

    /** The window, about 1 MB/s, from which a peer gets requests for long blocks if it supports them. */
    private static final int FAST_WINDOW = 128;

    private final Collection<Partner> partners;
    private final Blame blame;
    private long received;
    private long wasted;

    /**
     * Creates the downloader.
     *
     * @param partners a live view of the connected peers
     */
    Downloads(Collection<Partner> partners, Blame blame) {
        this.partners = partners;
        this.blame = blame;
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
    void askAll(Picker picker, Env<? super TorrentOutput> env) {
        partners.stream().filter(partner -> !partner.slow).forEach(partner -> ask(partner, picker, env));
        partners.stream().filter(partner -> partner.slow).forEach(partner -> ask(partner, picker, env));
    }

    void ask(Partner partner, Picker picker, Env<? super TorrentOutput> env) {
        int blocks = partner.slow ? 1 : Math.min(partner.window, partner.asksMax);
        // No block is longer than a piece.
        long longest = Math.min(partner.blockBytesMax, picker.givenOf(0));
        int together = blocks < FAST_WINDOW
                ? 1
                : Math.clamp(longest, Picker.BLOCK_BYTES, WireCodec.LONG_BLOCK_BYTES) / Picker.BLOCK_BYTES;
        int window = blocks / together;
        // Requests are sent in batches.
        if (partner.choked || !partner.interested || partner.asked.size() > window - window / 4 - 1) {
            return;
        }
        if (partner.asked.isEmpty()) {
            partner.cameAtNs = env.nowNs();
        }
        while (partner.asked.size() < window) {
            Optional<Block> next = picker.next(partner, together, env.random());
            if (next.isEmpty()) {
                return;
            }
            partner.asked.add(next.get());
            partner.say(new WireMessage.Request(next.get()), env);
        }
    }

    /** Makes a peer's outstanding blocks available to other peers. */
    void release(Partner partner, Picker picker) {
        partner.asked.forEach(block -> {
            picker.release(block);
            partner.late(block);
        });
        partner.asked.clear();
        picker.leave(partner);
    }

    /**
     * Handles a rejected request. No replacement is requested before the next tick, because the peer may reject that
     * too.
     */
    static void refused(Partner by, Block block, Picker picker) {
        by.late.remove(block);
        if (by.asked.remove(block)) {
            picker.release(block);
            picker.leave(by);
        }
    }

    /**
     * Handles a received block.
     *
     * @return false if the peer has sent too much unrequested data
     */
    boolean came(Partner from, WireMessage.Data data, Picker picker, Env<? super TorrentOutput> env) {
        received += data.length();
        boolean asked = from.asked.remove(block(data));
        if (!asked && !from.late.remove(block(data))) {
            return unasked(from, data.length());
        }
        boolean othersFree = false;
        // A late block crossed a Cancel or arrived after its timeout, so parts of it may already be present.
        for (WireMessage.Data part : asked && !blame.isWatchful() ? List.of(data) : usualBlocks(data)) {
            if (asked || picker.reclaim(block(part))) {
                othersFree |= take(from, part, picker, env);
            } else {
                wasted += part.length();
            }
        }
        // This runs after all parts, because otherwise the next part would be requested.
        if (othersFree) {
            askAll(picker, env);
        } else {
            ask(from, picker, env);
        }
        return true;
    }

    private static Block block(WireMessage.Data data) {
        return new Block(data.piece(), data.begin(), data.length());
    }

    private static List<WireMessage.Data> usualBlocks(WireMessage.Data data) {
        if (data.length() <= Picker.BLOCK_BYTES) {
            return List.of(data);
        }
        List<WireMessage.Data> parts = new ArrayList<>();
        for (int at = 0; at < data.length(); at += Picker.BLOCK_BYTES) {
            int from = data.offset() + at;
            byte[] bytes =
                    Arrays.copyOfRange(data.bytes(), from, Math.min(from + Picker.BLOCK_BYTES, data.bytes().length));
            parts.add(new WireMessage.Data(data.piece(), data.begin() + at, bytes, 0));
        }
        return parts;
    }

    /** Stores a block, and returns whether requests to other peers were cancelled. */
    private boolean take(Partner from, WireMessage.Data data, Picker picker, Env<? super TorrentOutput> env) {
        Block block = block(data);
        int blocks = Math.ceilDiv(data.length(), Picker.BLOCK_BYTES);
        from.gaveNow += data.length();
        from.came += blocks;
        from.window += from.growing ? blocks : 0;
        from.cameAtNs = env.nowNs();
        from.tradedAtNs = env.nowNs();
        from.slow = false;
        Picker.Arrival arrival = picker.came(block);
        if (arrival != Picker.Arrival.KNOWN) {
            blame.came(from, data);
        }
        switch (arrival) {
            case KNOWN -> wasted += data.length();
            case NEW -> env.out(new TorrentOutput.Write(data));
            case NEW_ASKED_OF_MORE -> {
                env.out(new TorrentOutput.Write(data));
                partners.forEach(other -> letOff(other, block, picker, env));
            }
        }
        if (picker.whole(data.piece())) {
            env.out(new TorrentOutput.Check(data.piece()));
        }
        return arrival == Picker.Arrival.NEW_ASKED_OF_MORE;
    }

    /** Cancels a peer's requests that overlap a received block. */
    private static void letOff(Partner other, Block came, Picker picker, Env<? super TorrentOutput> env) {
        List<Block> needless = other.asked.stream().filter(came::overlaps).toList();
        for (Block block : needless) {
            other.asked.remove(block);
            picker.release(block);
            other.late(block);
            other.say(new WireMessage.Cancel(block), env);
        }
    }

    boolean unasked(Partner from, int bytes) {
        wasted += bytes;
        from.unasked += bytes;
        return from.unasked <= UNASKED_MAX;
    }

    /** Adjusts a peer's window and detects snubbing. Called once per second. */
    void lookAt(Partner partner, Picker picker, Env<? super TorrentOutput> env) {
        // After slow start, the window is two seconds of the peer's throughput.
        partner.growing &= 2 * partner.came >= partner.window;
        if (!partner.growing) {
            partner.window = Math.max(Partner.WINDOW_MIN, 2 * partner.came);
        }
        partner.came = 0;
        if (!partner.asked.isEmpty() && env.nowNs() - partner.cameAtNs > SLOW_NS) {
            partner.slow = true;
            partner.cameAtNs = env.nowNs();
            partner.asked.forEach(block -> partner.say(new WireMessage.Cancel(block), env));
            release(partner, picker);
            askAll(picker, env);
        }
        ask(partner, picker, env);
    }
}

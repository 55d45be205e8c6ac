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

/** What others are asked for, and what comes of it. */
final class Downloads {
    /** Who has been asked and brings nothing for so long is asked for no more than one block, and others for the rest. */
    private static final long SLOW_NS = 20_000_000_000L;

    private static final long UNASKED_MAX = 4 << 20;

    /** Who fills a window of so many blocks, some 1 MB a second, is asked for long ones where he gives them. */
    private static final int FAST_WINDOW = 128;

    private final Collection<Partner> partners;
    private final Blame blame;
    private long received;
    private long wasted;

    /** @param partners all that are connected, as they come and go */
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

    /** The slow come last: they would take back what they have just failed to bring. */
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
        // Several at a time, so that they leave together.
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

    /** Others may be asked for what they have not brought. */
    void release(Partner partner, Picker picker) {
        partner.asked.forEach(block -> {
            picker.release(block);
            partner.late(block);
        });
        partner.asked.clear();
        picker.leave(partner);
    }

    /** They will not give this. What to ask for instead is thought about in the next second, since they may refuse that, too. */
    static void refused(Partner by, Block block, Picker picker) {
        by.late.remove(block);
        if (by.asked.remove(block)) {
            picker.release(block);
            picker.leave(by);
        }
    }

    /**
     * A block has come.
     *
     * @return whether that is in order: somebody may send what nobody asked him for
     */
    boolean came(Partner from, WireMessage.Data data, Picker picker, Env<? super TorrentOutput> env) {
        received += data.length();
        boolean asked = from.asked.remove(block(data));
        if (!asked && !from.late.remove(block(data))) {
            return unasked(from, data.length());
        }
        boolean othersFree = false;
        // What is late has crossed our word that we do not want it any more, or was given up too soon: parts of it may
        // be here.
        for (WireMessage.Data part : asked && !blame.isWatchful() ? List.of(data) : usualBlocks(data)) {
            if (asked || picker.reclaim(block(part))) {
                othersFree |= take(from, part, picker, env);
            } else {
                wasted += part.length();
            }
        }
        // Not between the parts: the next one would be asked for.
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

    /** Whether others were let off. */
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

    /** They need not bring anything that has a part of this block. */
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

    /** Once a second. */
    void lookAt(Partner partner, Picker picker, Env<? super TorrentOutput> env) {
        // From then on what comes in two seconds is under way.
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

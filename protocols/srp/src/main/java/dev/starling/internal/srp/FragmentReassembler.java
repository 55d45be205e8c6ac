package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles fragmented STREAM messages and QUERY responses, which are not cached. There is one buffer per sender and
 * head (the reference implementation has a single buffer), each with a deadline, and a limit per sender. The id chain
 * is verified when all fragments have arrived.
 */
public final class FragmentReassembler {
    private static final int PER_SENDER_MAX = 8;

    /** The longest time for all fragments of one message. */
    private static final long REASSEMBLY_MAX_NS = 12 * SrpTiming.FRAGMENT_GAP_NS;

    private static final class PartialMessage {
        final Bytes sender;
        final long endNs;
        final Map<Integer, SrpPacket> parts = new TreeMap<>();

        PartialMessage(Bytes sender, long endNs) {
            this.endNs = endNs;
            this.sender = sender;
        }
    }

    /** A reassembled message and its head. */
    public record Reassembled(SrpPacket head, Bytes message) {}

    private final int fragmentsMax;
    private final ExpiringMap<Bytes, PartialMessage> open;
    private final int openMax;
    private final IntConsumer onFull;

    /** Creates a reassembler that passes the value of the limit to {@code onFull} when it refuses a message. */
    public FragmentReassembler(int openMax, int fragmentsMax, IntConsumer onFull) {
        this.onFull = onFull;
        this.openMax = openMax;
        this.fragmentsMax = fragmentsMax;
        open = new ExpiringMap<>(openMax);
    }

    /** Returns whether another message from this sender may be started. */
    private boolean hasCapacityFor(Bytes sender, long nowNs) {
        open.expire(nowNs);
        int[] ofSender = {0};
        open.forEach(nowNs, (head, each) -> ofSender[0] += each.sender.equals(sender) ? 1 : 0);
        return open.size() < openMax && ofSender[0] < PER_SENDER_MAX;
    }

    /**
     * Adds a head or a fragment.
     *
     * @return the message if it is now complete, otherwise null
     * @throws ReassemblyException if a limit is reached or the fragments are inconsistent
     */
    public @Nullable Reassembled add(SrpPacket packet, Bytes sender, long nowNs) throws ReassemblyException {
        // The key includes the sender, so that a peer that replays part of another's message cannot corrupt it.
        Bytes headId = Bytes.concat(sender, packet.index() == 0 ? packet.packetId() : packet.previousId());
        if (packet.index() > fragmentsMax) {
            throw new ReassemblyException("index " + packet.index());
        }
        PartialMessage composition = open.get(headId, nowNs);
        if (composition == null) {
            if (!hasCapacityFor(sender, nowNs)) {
                onFull.accept(open.size() < openMax ? PER_SENDER_MAX : openMax);
                throw new ReassemblyException("too many incomplete messages");
            }
            composition = new PartialMessage(sender, nowNs + REASSEMBLY_MAX_NS);
            open.put(headId, composition, nowNs + SrpTiming.FRAGMENT_GAP_NS);
        }
        if (composition.parts.putIfAbsent(packet.index(), packet) == null) {
            open.extend(headId, Math.min(composition.endNs, nowNs + SrpTiming.FRAGMENT_GAP_NS), nowNs);
        }
        SrpPacket head = composition.parts.get(0);
        if (head == null) {
            return null;
        }
        Fragments.Head numbers = Fragments.head(head.message(), fragmentsMax);
        if (numbers == null) {
            open.remove(headId, nowNs);
            throw new ReassemblyException("head");
        }
        if (composition.parts.size() <= numbers.indexes()) {
            return null;
        }
        open.remove(headId, nowNs);
        return reassemble(head, numbers, composition.parts);
    }

    private static Reassembled reassemble(SrpPacket head, Fragments.Head numbers, Map<Integer, SrpPacket> parts)
            throws ReassemblyException {
        List<SrpPacket> fragments = new ArrayList<>(numbers.indexes());
        Bytes predecessor = head.packetId();
        for (int i = 1; i <= numbers.indexes(); i++) {
            SrpPacket fragment = parts.get(i);
            if (fragment == null || PacketIds.verify(fragment, predecessor) != PacketIds.Verdict.VALID) {
                throw new ReassemblyException("fragment " + i);
            }
            predecessor = fragment.packetId();
            fragments.add(fragment);
        }
        return new Reassembled(head, Fragments.compose(numbers, fragments));
    }

    /** Signals that fragments cannot be reassembled into a message. */
    public static final class ReassemblyException extends Exception {
        private static final long serialVersionUID = 1L;

        ReassemblyException(String what) {
            super(what, null, false, false);
        }
    }
}

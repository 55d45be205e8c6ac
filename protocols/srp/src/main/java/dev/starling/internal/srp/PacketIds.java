package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.body.JoinBodyRewriter;
import org.jspecify.annotations.Nullable;

/** Computes and verifies packet ids (docs/protocol/srp.md §2). */
public final class PacketIds {
    /** The {@code usr4} of a QUERY response, which is the digit 2. */
    private static final Bytes ANSWER = Bytes.utf8("2");

    private PacketIds() {}

    /** Returns the id of a control packet. Unset ids are hashed as {@link SrpPacket#UNSET}. */
    public static Bytes control(Bytes previousId, Bytes message, Bytes nextId) {
        return Bytes.wrap(Hashes.sha256(previousId.backingArray(), message.backingArray(), nextId.backingArray()));
    }

    /** Returns the id of an unfragmented packet or of a head. */
    public static Bytes first(Bytes message) {
        return Bytes.wrap(Hashes.sha256(message.backingArray()));
    }

    /** Returns the id of the fragment that follows the packet with this id. */
    public static Bytes next(Bytes packetId, Bytes message) {
        return Bytes.wrap(Hashes.sha256(Hashes.sha256(packetId.backingArray()), Hashes.sha256(message.backingArray())));
    }

    /** The result of verifying a packet id against the packet's content. */
    public enum Verdict {
        /** The id matches. */
        VALID,
        /** The id does not match. The packet is forged, or its sender computes ids differently. */
        INVALID,
        /** The id depends on data that is not available, such as the preceding fragment. */
        UNKNOWN
    }

    /**
     * Verifies a packet's id.
     *
     * @param predecessorId the id of the preceding fragment, or null if the packet is not a fragment or that id is
     *     unknown. The first fragment does not need it, because its {@code previousId} is the head's id
     */
    public static Verdict verify(SrpPacket packet, @Nullable Bytes predecessorId) {
        return switch (packet.type()) {
            case PING, PONG, INTRO, SYNC -> verdict(isControl(packet));
            case JOIN -> isControl(packet) ? Verdict.VALID : verifyRelayedJoin(packet);
            case PUBLISH, STREAM -> verifyChained(packet, predecessorId);
            case QUERY -> isResponse(packet) ? verifyResponse(packet, predecessorId) : verdict(isControl(packet));
        };
    }

    /** Verifies a JOIN to which the first public relay has added a rendezvous without changing the id. */
    private static Verdict verifyRelayedJoin(SrpPacket join) {
        Bytes id = join.packetId();
        return switch (JoinBodyRewriter.original(
                join.message(), text -> id.equals(control(join.previousId(), text, join.nextId())))) {
            case FOUND -> Verdict.VALID;
            case NONE -> Verdict.INVALID;
            case OVERWRITTEN -> Verdict.UNKNOWN;
        };
    }

    /** Returns whether a QUERY is a response. Any other value of {@code usr4} makes it a request. */
    static boolean isResponse(SrpPacket query) {
        return query.usr4().equals(ANSWER);
    }

    /**
     * Verifies a QUERY response. Its id is computed like a PUBLISH id if the application set it, and like a control
     * packet's if the encoder did.
     */
    private static Verdict verifyResponse(SrpPacket packet, @Nullable Bytes predecessorId) {
        Verdict verdict = verifyChained(packet, predecessorId);
        return verdict != Verdict.VALID && isControl(packet) ? Verdict.VALID : verdict;
    }

    private static Verdict verifyChained(SrpPacket packet, @Nullable Bytes predecessorId) {
        int index = packet.index();
        if (index < -1) {
            return Verdict.INVALID;
        }
        if (index <= 0) {
            return verdict(packet.packetId().equals(first(packet.message())));
        }
        Bytes before = predecessorId == null && index == 1 ? packet.previousId() : predecessorId;
        return before == null ? Verdict.UNKNOWN : verdict(packet.packetId().equals(next(before, packet.message())));
    }

    static boolean isControl(SrpPacket packet) {
        return packet.packetId().equals(control(packet.previousId(), packet.message(), packet.nextId()));
    }

    static Verdict verdict(boolean matches) {
        return matches ? Verdict.VALID : Verdict.INVALID;
    }
}

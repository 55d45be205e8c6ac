package dev.starling.node.fleet;

import dev.starling.encoding.PeerId;
import dev.starling.encoding.ProtoReader;
import dev.starling.encoding.ProtoWriter;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * One entry of a member list. Both flags are permanent.
 *
 * @param heldKey whether this machine has signed a list, and therefore has had the fleet key
 */
public record Member(String name, Ticket ticket, boolean removed, boolean heldKey) {
    /** The form of a name. It is shorter than any peer id or ticket, and unlike a wormhole code it begins with a letter. */
    public static final Pattern NAME = Pattern.compile("\\p{L}[\\p{L}\\p{M}\\p{N}_.-]{0,39}");

    static final int TEXT_BYTES_MAX = 2048;

    public Member {
        if (!NAME.matcher(name).matches() || !name.equals(name.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("a member has an invalid name");
        }
    }

    public PeerId id() {
        return ticket.peerId();
    }

    /** Returns a later entry for the same machine, with the flags of both. */
    Member then(Member later) {
        return new Member(later.name, later.ticket, removed || later.removed, heldKey || later.heldKey);
    }

    boolean hasFlagsOf(Member other) {
        return (removed || !other.removed) && (heldKey || !other.heldKey);
    }

    ProtoWriter encode() {
        return new ProtoWriter()
                .text(1, name)
                .text(2, ticket.toString())
                .bool(3, removed)
                .bool(4, heldKey);
    }

    static Member decode(ProtoReader in) {
        String name = "";
        String ticket = "";
        boolean removed = false;
        boolean heldKey = false;
        while (in.next()) {
            switch (in.field()) {
                case 1 -> name = in.text(TEXT_BYTES_MAX);
                case 2 -> ticket = in.text(TEXT_BYTES_MAX);
                case 3 -> removed = in.bool();
                case 4 -> heldKey = in.bool();
                default -> in.skip();
            }
        }
        try {
            return new Member(name, Ticket.parse(ticket), removed, heldKey);
        } catch (PeerException e) {
            throw new IllegalArgumentException("a member has an invalid ticket", e);
        }
    }
}

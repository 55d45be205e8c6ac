package dev.starling.node.fleet;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * One entry of a member list. Both flags are permanent.
 *
 * @param heldKey whether this machine has signed a list, and therefore has had the fleet key
 * @param formerNames its earlier names, which stay valid because rules on other machines may have them
 */
public record Member(String name, Ticket ticket, boolean removed, boolean heldKey, List<String> formerNames) {
    /** The form of a name. It is shorter than any peer id or ticket, and unlike a wormhole code it begins with a letter. */
    public static final Pattern NAME = Pattern.compile("\\p{L}[\\p{L}\\p{M}\\p{N}_.-]{0,39}");

    static final int TEXT_BYTES_MAX = 2048;

    private static final int SUFFIX_CHARS = 8;

    public Member {
        if (!NAME.matcher(name).matches() || !name.equals(name.toLowerCase(Locale.ROOT))) {
            throw new IllegalArgumentException("a member has an invalid name");
        }
    }

    Member(String name, Ticket ticket, boolean removed, boolean heldKey) {
        this(name, ticket, removed, heldKey, List.of());
    }

    /** Returns whether this is its present name or a former one. */
    public boolean hasName(String text) {
        return name.equals(text) || formerNames.contains(text);
    }

    /** Returns the end of a peer id, which makes a name unique. */
    public static String suffixOf(PeerId id) {
        String text = id.toString().toLowerCase(Locale.ROOT);
        return text.substring(text.length() - SUFFIX_CHARS);
    }

    public PeerId id() {
        return ticket.peerId();
    }

    /** Returns a later entry for the same machine, with the flags and the names of both. */
    Member then(Member later) {
        Set<String> names = new TreeSet<>(formerNames);
        names.addAll(later.formerNames);
        names.add(name);
        names.remove(later.name);
        return new Member(
                later.name, later.ticket, removed || later.removed, heldKey || later.heldKey, List.copyOf(names));
    }

    boolean includes(Member other) {
        return (removed || !other.removed)
                && (heldKey || !other.heldKey)
                && hasName(other.name)
                && other.formerNames.stream().allMatch(this::hasName);
    }

    ProtoWriter encode() {
        ProtoWriter out = new ProtoWriter()
                .text(1, name)
                .text(2, ticket.toString())
                .bool(3, removed)
                .bool(4, heldKey);
        formerNames.forEach(former -> out.text(5, former));
        return out;
    }

    static Member decode(ProtoReader in) {
        String name = "";
        String ticket = "";
        boolean removed = false;
        boolean heldKey = false;
        List<String> formerNames = new ArrayList<>();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> name = in.text(TEXT_BYTES_MAX);
                case 2 -> ticket = in.text(TEXT_BYTES_MAX);
                case 3 -> removed = in.bool();
                case 4 -> heldKey = in.bool();
                case 5 -> formerNames.add(in.text(TEXT_BYTES_MAX));
                default -> in.skip();
            }
        }
        try {
            return new Member(name, Ticket.parse(ticket), removed, heldKey, formerNames);
        } catch (PeerException e) {
            throw new IllegalArgumentException("a member has an invalid ticket", e);
        }
    }
}

package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.reach.Ticket;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A service that {@code starling expose} offers.
 *
 * @param allowed contact names and peer ids. Names are looked up again when the contacts change
 * @param everyone whether every peer may connect
 */
public record TunnelDeclaration(String name, TunnelAddress target, List<String> allowed, boolean everyone) {
    /** The entry of an allow-list that admits every contact. */
    public static final String ANY_CONTACT = "*";

    /** Returns the rule for access. A name that is no longer a contact allows nobody. */
    public Predicate<PeerId> rule(Contacts contacts) {
        return everyone ? any -> true : rule(allowed, contacts);
    }

    /** Returns a warning for each entry that admits no peer, or for an empty list. */
    public List<String> warnings(Contacts contacts) {
        String table = "[expose." + name + "]";
        return allowed.isEmpty() && !everyone
                ? List.of(table + " admits no peer; to admit one, set allow = [\"PEER\"]")
                : contacts.warningsFor(table, allowed);
    }

    /** Returns the rule of an allow-list. */
    public static Predicate<PeerId> rule(List<String> allowed, Contacts contacts) {
        return idsOf(allowed, contacts).collect(Collectors.toUnmodifiableSet())::contains;
    }

    /** Returns the peers that an allow-list names. */
    public static Stream<PeerId> idsOf(List<String> allowed, Contacts contacts) {
        return allowed.stream().flatMap(one -> peersOf(one, contacts)).map(Ticket::peerId);
    }

    private static Stream<Ticket> peersOf(String entry, Contacts contacts) {
        if (entry.equals(ANY_CONTACT)) {
            return contacts.all().values().stream();
        }
        return Contacts.isName(entry) ? contacts.named(entry).stream() : Stream.of(Ticket.parse(entry));
    }
}

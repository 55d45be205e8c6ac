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
    /** The entry of an allow-list that admits every peer in the contacts file. */
    public static final String ANY_CONTACT = "*";

    /** The entry of an allow-list that admits every member of the fleet. No contact can have this name. */
    public static final String FLEET = "fleet:all";

    /** Returns the rule for access. A name that is no longer a contact allows nobody. */
    public Predicate<PeerId> rule(Contacts contacts) {
        return everyone ? peer -> !contacts.isRevoked(peer) : rule(allowed, contacts);
    }

    /** Returns a warning for each entry that admits no peer, or for an empty list. */
    public List<String> warnings(Contacts contacts) {
        String table = "[expose." + name + "]";
        if (allowed.contains(FLEET) && contacts.fleet().active().isEmpty()) {
            return List.of(FLEET + " in " + table
                    + " admits no peer, because this machine is in no fleet; see 'starling fleet --help'");
        }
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
        return allowed.stream()
                .flatMap(one -> peersOf(one, contacts))
                .filter(peer -> contacts.knowsRemovals() && !contacts.isRevoked(peer));
    }

    private static Stream<PeerId> peersOf(String entry, Contacts contacts) {
        return switch (entry) {
            case ANY_CONTACT -> contacts.pairedIds().stream();
            case FLEET -> contacts.memberIds().stream();
            default ->
                (Contacts.isName(entry) ? contacts.named(entry).stream() : Stream.of(Ticket.parse(entry)))
                        .map(Ticket::peerId);
        };
    }

    /** Returns a text that means the same address in a process with another working folder. */
    public static String text(TunnelAddress address) {
        // In the form HOST:PORT, such a name could be taken for a protocol.
        if (address.host().matches("(?i)(?!localhost$)[a-z][a-z0-9-]*")) {
            return "/dns/" + address.host() + (address.isUdp() ? "/udp/" : "/tcp/") + address.port();
        }
        return address.path()
                .map(path -> "unix:" + path.toAbsolutePath())
                .orElseGet(() ->
                        address.isPortOnly() ? address.port() + (address.isUdp() ? "/udp" : "") : address.toString());
    }
}

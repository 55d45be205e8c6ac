package dev.starling.node.profile;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.reach.Ticket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A service that {@code starling expose} offers.
 *
 * @param allowed contact names and peer ids. Names are looked up again when the contacts change
 * @param everyone whether every peer may connect
 */
public record TunnelDeclaration(String name, TunnelAddress target, List<String> allowed, boolean everyone) {
    /** Returns the rule for access. A name that is no longer a contact allows nobody. */
    public Predicate<PeerId> rule(Contacts contacts) {
        if (everyone) {
            return any -> true;
        }
        Set<PeerId> ids = allowed.stream()
                .flatMap(one -> (Contacts.isName(one) ? contacts.named(one) : Optional.of(Ticket.parse(one))).stream())
                .map(Ticket::peerId)
                .collect(Collectors.toUnmodifiableSet());
        return ids::contains;
    }
}

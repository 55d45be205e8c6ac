package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What can still be read in an invalid {@code [expose.NAME]} table.
 *
 * @param targets its valid targets, of which a repeated table may have several
 * @param named the valid entries that all of its allow-lists have
 * @param everyone whether it clearly admits every peer
 */
public record InvalidExposure(String name, List<TunnelAddress> targets, List<String> named, boolean everyone) {
    /**
     * Returns the service for those peers that had access before and are still named, if there are any.
     *
     * @param before the service as it last ran
     */
    public Optional<TunnelDeclaration> narrow(TunnelDeclaration before, Contacts contacts) {
        if (!targets.isEmpty() && !targets.contains(before.target())) {
            return Optional.empty();
        }
        if (everyone && before.everyone()) {
            return Optional.of(before);
        }
        Predicate<PeerId> hadAccess = before.rule(contacts);
        List<String> kept = named.stream()
                // One member's earlier access must not extend to the whole fleet.
                .flatMap(entry -> entry.equals(TunnelDeclaration.FLEET)
                                && !before.allowed().contains(entry)
                        ? contacts.memberIds().stream().flatMap(id -> contacts.nameOf(id).stream())
                        : Stream.of(entry))
                .filter(entry ->
                        TunnelDeclaration.idsOf(List.of(entry), contacts).anyMatch(hadAccess))
                .toList();
        return kept.isEmpty()
                ? Optional.empty()
                : Optional.of(new TunnelDeclaration(name, before.target(), kept, /* everyone= */ false));
    }
}

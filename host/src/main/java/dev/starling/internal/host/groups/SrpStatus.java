package dev.starling.internal.host.groups;

import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.srp.NatType;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.peer.Peer.Reachability;
import dev.starling.peer.PeerStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts the state of the SRP machine to a {@link PeerStatus}. */
final class SrpStatus {
    private SrpStatus() {}

    static PeerStatus of(SrpMachine srp, WorldDriver driver, @Nullable Reachability own) {
        SortedMap<String, Long> counters = new TreeMap<>();
        srp.counters().forEach((name, value) -> counters.put("srp." + name, value));
        driver.counters().forEach((name, value) -> counters.put("net." + name, value));
        List<PeerStatus.Link> found = new ArrayList<>();
        for (SrpMachine.Link link : srp.links()) {
            found.add(linkOf(link));
        }
        return new PeerStatus(
                own == null ? natName(NatType.UNKNOWN) : own.natType(),
                List.copyOf(found),
                counters,
                srp.cachePackets(),
                srp.cacheBytes());
    }

    static PeerStatus.Link linkOf(SrpMachine.Link link) {
        return new PeerStatus.Link(
                link.peerId(),
                link.endpoint(),
                natName(NatType.of(link.natBits())),
                link.path().name().toLowerCase(Locale.ROOT),
                link.indexed());
    }

    static String natName(@Nullable NatType type) {
        return type == null ? "unknown" : type.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

package dev.starling.node.fleet;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** One version of a fleet's members, including the removed ones, as signed by the fleet key. */
record MemberList(long version, Map<PeerId, Member> entries, FleetSeeds seeds, Signed signed) {
    static final Comparator<MemberList> OLDEST_FIRST =
            Comparator.comparingLong(MemberList::version).thenComparing(list -> list.signed.signature());

    private static final String DOMAIN = "starling-fleet-list:";

    static MemberList sign(Identity fleetKey, long version, SortedMap<PeerId, Member> entries, FleetSeeds seeds) {
        ProtoWriter out = new ProtoWriter().varint(1, version);
        entries.values().forEach(member -> out.message(2, member.encode()));
        seeds.current().forEach(seed -> out.text(3, seed.toString()));
        seeds.retired().forEach(seed -> out.text(4, seed.toString()));
        return of(Signed.by(fleetKey, DOMAIN, fleetKey.publicKey(), out.toBytes()));
    }

    /** Decodes a list without verifying it. */
    static MemberList of(Signed signed) {
        long version = 0;
        Map<PeerId, Member> entries = new TreeMap<>();
        List<Multiaddr> current = new ArrayList<>();
        List<Multiaddr> retired = new ArrayList<>();
        for (ProtoReader in = ProtoReader.of(signed.payload()); in.next(); ) {
            switch (in.field()) {
                case 1 -> version = in.varint();
                case 2 -> {
                    Member member = Member.decode(in.message());
                    entries.merge(member.id(), member, Member::then);
                }
                case 3 -> current.add(Multiaddr.parse(in.text(Member.TEXT_BYTES_MAX)));
                case 4 -> retired.add(Multiaddr.parse(in.text(Member.TEXT_BYTES_MAX)));
                default -> in.skip();
            }
        }
        return new MemberList(version, entries, new FleetSeeds(List.copyOf(current), List.copyOf(retired)), signed);
    }

    void verify(Bytes fleet) {
        signed.verify(PublicKey.ed25519(fleet), DOMAIN, fleet);
    }

    /** Returns whether another list can be dropped. A higher version alone is not enough, because a restored key may have missed a removal. */
    boolean supersedes(MemberList other) {
        return version > other.version
                && (other.seeds.equals(FleetSeeds.NONE) || !seeds.equals(FleetSeeds.NONE))
                && other.entries.values().stream().allMatch(earlier -> {
                    Member own = entries.get(earlier.id());
                    return own != null && own.includes(earlier);
                });
    }
}

package dev.starling.sim;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.doors.Door;
import dev.starling.doors.PortService;
import dev.starling.doors.PortTable;
import dev.starling.sim.chance.Streams;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Routes packets through sites and NATs: outwards until a network contains the destination, and inwards to the host.
 * NATs add no delay, and each has a separate table for TCP.
 */
final class Routes {
    /** The result of routing a packet outwards. */
    sealed interface Way {
        /** The packet was dropped. */
        record Lost(Drop reason) implements Way {}

        /** The destination is the sender's own host. */
        record Own(Host host, Endpoint from) implements Way {}

        /** The destination is in one of the sender's networks, reached directly or by hairpinning. */
        record Near(Attachment target, Endpoint from, Endpoint to) implements Way {}

        /** The packet enters the internet from this site. */
        record Far(Site place, Endpoint from) implements Way {}
    }

    /** The host that a packet has reached, and its destination address there. */
    record Landing(Host host, Endpoint to) {}

    private static final Way HAIRPIN = new Way.Lost(Drop.HAIRPIN);
    private static final Way NAT_OUT = new Way.Lost(Drop.NAT_OUT);
    private static final Way NAT_IN = new Way.Lost(Drop.NAT_IN);

    private final Streams streams;
    private final Internet internet;

    Routes(Streams streams, Internet internet) {
        this.streams = streams;
        this.internet = internet;
    }

    /** Returns the owner of a public address, or null. */
    @Nullable
    Attachment internet(Endpoint to) {
        return internet.at(to.ip());
    }

    /** Returns the outermost site of an address owner. */
    static Site place(Attachment target) {
        return switch (target) {
            case Host host -> host.site.place();
            case Site site -> site;
        };
    }

    /** Routes a packet outwards through the sender's nested networks until one contains the destination. */
    Way out(long nowNs, Passage passage, Host host, Endpoint local, Endpoint to) {
        if (to.ip().equals(host.ip) || (passage.tcp() && to.ip().isLoopback())) {
            return new Way.Own(host, local);
        }
        Endpoint from = local;
        Site at = host.site;
        while (true) {
            Attachment neighbour = at.neighbour(to.ip());
            if (neighbour != null) {
                return new Way.Near(neighbour, from, to);
            }
            if (!at.letsOut(passage, to)) {
                return NAT_OUT;
            }
            NatBox box = box(at, passage);
            if (box != null) {
                boolean turns = box.owns(to.ip());
                if (turns && box.hairpin() == NatConfig.Hairpin.NONE) {
                    return HAIRPIN;
                }
                Endpoint outer = box.outbound(nowNs, from, to);
                if (outer == null) {
                    return NAT_OUT;
                }
                if (passage.tcp()) {
                    box.note(nowNs, from, to, passage, true);
                }
                if (turns) {
                    Endpoint seen = box.hairpin() == NatConfig.Hairpin.EXTERNAL ? outer : from;
                    return turned(at, box.turned(nowNs, outer, to), seen);
                }
                from = outer;
            }
            Site outside = at.outer;
            if (outside == null) {
                return new Way.Far(at, from);
            }
            at = outside;
        }
    }

    private static Way turned(Site site, @Nullable Endpoint inner, Endpoint seen) {
        Attachment target = inner == null ? null : site.at(inner.ip());
        return inner == null || target == null ? NAT_IN : new Way.Near(target, seen, inner);
    }

    /** Routes a packet inwards through the NATs, outermost first, to the host. Returns null if a NAT drops it. */
    @Nullable
    Landing in(long nowNs, Passage passage, Attachment target, Endpoint from, Endpoint to) {
        Attachment at = target;
        Endpoint inner = to;
        while (at instanceof Site site) {
            NatBox box = box(site, passage);
            inner = box == null ? inner : box.inbound(nowNs, from, inner);
            if (inner == null) {
                return null;
            }
            if (box != null && passage.tcp()) {
                box.note(nowNs, inner, from, passage, false);
            }
            at = site.at(inner.ip());
        }
        return at instanceof Host host ? new Landing(host, inner) : null;
    }

    private @Nullable NatBox box(Site site, Passage passage) {
        NatBox box = site.box;
        if (box == null || !passage.tcp()) {
            return box;
        }
        NatBox tcp = site.tcp;
        if (tcp == null) {
            tcp = box.forTcp(streams.of("nat tcp", site.number));
            site.tcp = tcp;
        }
        return tcp;
    }

    /** Returns the NAT-PMP and PCP server of a site whose router supports port mapping. */
    PortService ports(Site site) {
        PortService made = site.ports;
        if (made == null) {
            NatBox udp = Objects.requireNonNull(site.box);
            NatConfig.Doors doors = Objects.requireNonNull(udp.doors());
            Ports table = new Ports(doors.manner(), udp, Objects.requireNonNull(tcp(site)));
            made = new PortService(doors.pcp(), doors.leaseMost().toSeconds(), table);
            site.ports = made;
        }
        return made;
    }

    /** The port mapping table of one NAT. */
    private record Ports(NatConfig.Doors.Manner manner, NatBox udp, NatBox tcp) implements PortTable {
        private static final IpAddress BEHIND_ANOTHER = IpAddress.parse("192.168.0.2");

        private NatBox table(Door.Kind kind) {
            return kind == Door.Kind.TCP ? tcp : udp;
        }

        @Override
        public IpAddress external() {
            return manner == NatConfig.Doors.Manner.PRIVATE ? BEHIND_ANOTHER : udp.external();
        }

        @Override
        public OptionalInt open(Door.Kind kind, Endpoint inner, int outerPort, long untilNs) {
            return switch (manner) {
                case GRANTS, PRIVATE ->
                    OptionalInt.of(
                            table(kind).openDoor(inner, outerPort, untilNs).port());
                case LIES -> OptionalInt.of(inner.port());
                case REFUSES -> OptionalInt.empty();
            };
        }

        @Override
        public void shut(Door.Kind kind, Endpoint inner) {
            table(kind).shutDoor(inner);
        }
    }

    /** Returns the TCP table of a site's NAT, or null if the site has no NAT. */
    @Nullable
    NatBox tcp(Site site) {
        return box(site, Passage.SEGMENT);
    }
}

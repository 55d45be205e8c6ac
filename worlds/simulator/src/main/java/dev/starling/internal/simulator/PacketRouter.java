package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.portmapping.PortMapping;
import dev.starling.internal.nat.portmapping.PortService;
import dev.starling.internal.nat.portmapping.PortTable;
import dev.starling.internal.simulator.link.PacketType;
import dev.starling.internal.simulator.random.RandomStreams;
import dev.starling.internal.simulator.step.Step;
import dev.starling.sim.PortMappingSupport;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Routes packets through sites and NATs: outwards until a network contains the destination, and inwards to the host.
 * NATs add no delay, and each has a separate table for TCP.
 */
final class PacketRouter {
    /** The result of routing a packet outwards. */
    sealed interface Route {
        /** The packet was dropped. */
        record Lost(Drop reason) implements Route {}

        /** The destination is the sender's own host. */
        record SameHost(SimHost host, Endpoint from) implements Route {}

        /** The destination is in one of the sender's networks, reached directly or by hairpinning. */
        record Local(AddressOwner target, Endpoint from, Endpoint to) implements Route {}

        /** The packet enters the internet from this site. */
        record Remote(NetworkSite place, Endpoint from) implements Route {}
    }

    /** The host that a packet has reached, and its destination address there. */
    record Destination(SimHost host, Endpoint to) {}

    private static final Route OFFLINE = new Route.Lost(Drop.PARTITION);
    private static final Route HAIRPIN = new Route.Lost(Drop.HAIRPIN);
    private static final Route NAT_OUT = new Route.Lost(Drop.NAT_OUT);
    private static final Route NAT_IN = new Route.Lost(Drop.NAT_IN);

    private final RandomStreams streams;
    private final PublicAddressSpace internet;

    PacketRouter(RandomStreams streams, PublicAddressSpace internet) {
        this.streams = streams;
        this.internet = internet;
    }

    /** Returns the owner of the public address to which a packet is sent, or null. A host that starts on demand starts now. */
    @Nullable
    AddressOwner internet(Endpoint to) {
        AddressOwner owner = internet.at(to.ip());
        if (owner instanceof SimHost host && host.onFirstPacket != null) {
            Runnable start = host.onFirstPacket;
            host.onFirstPacket = null;
            start.run();
        }
        return owner;
    }

    /** Returns the outermost site of an address owner. */
    static NetworkSite outermostSite(AddressOwner target) {
        return switch (target) {
            case SimHost host -> host.site.outermost();
            case NetworkSite site -> site;
        };
    }

    /** Routes a packet outwards through the sender's nested networks until one contains the destination. */
    Route out(long nowNs, PacketType type, SimHost host, Endpoint local, Endpoint to) {
        if (to.ip().equals(host.ip) || to.ip().isLoopback()) {
            return new Route.SameHost(host, local);
        }
        if (host.offline()) {
            return OFFLINE;
        }
        String transport = type.tcp() ? Step.TCP : Step.UDP;
        host.report(Step.SEND, transport);
        if (host.process != null && host.process.fails(Step.PACKET, transport)) {
            return new Route.Lost(Drop.RULE);
        }
        Endpoint from = local;
        NetworkSite at = host.site;
        while (true) {
            AddressOwner neighbour = at.neighbour(to.ip());
            if (neighbour != null) {
                return new Route.Local(neighbour, from, to);
            }
            if (!at.allowsOutbound(type, to)) {
                return NAT_OUT;
            }
            NatDevice nat = natFor(at, type);
            if (nat != null) {
                boolean hairpinned = nat.owns(to.ip());
                if (hairpinned && nat.hairpin() == NatConfig.Hairpin.NONE) {
                    return HAIRPIN;
                }
                Endpoint outer = nat.outbound(nowNs, from, to);
                if (outer == null) {
                    return NAT_OUT;
                }
                if (type.tcp()) {
                    nat.trackTcp(nowNs, from, to, type, true);
                }
                if (hairpinned) {
                    Endpoint seen = nat.hairpin() == NatConfig.Hairpin.EXTERNAL ? outer : from;
                    return hairpinRoute(at, nat.translateHairpin(nowNs, outer, to), seen);
                }
                from = outer;
            }
            NetworkSite outside = at.outer;
            if (outside == null) {
                return new Route.Remote(at, from);
            }
            at = outside;
        }
    }

    private static Route hairpinRoute(NetworkSite site, @Nullable Endpoint inner, Endpoint seen) {
        AddressOwner target = inner == null ? null : site.at(inner.ip());
        return inner == null || target == null ? NAT_IN : new Route.Local(target, seen, inner);
    }

    /** Routes a packet inwards through the NATs, outermost first, to the host. Returns null if a NAT drops it. */
    @Nullable
    Destination in(long nowNs, PacketType type, AddressOwner target, Endpoint from, Endpoint to) {
        AddressOwner at = target;
        Endpoint inner = to;
        while (at instanceof NetworkSite site) {
            NatDevice nat = natFor(site, type);
            inner = nat == null ? inner : nat.inbound(nowNs, from, inner);
            if (inner == null) {
                return null;
            }
            if (nat != null && type.tcp()) {
                nat.trackTcp(nowNs, inner, from, type, false);
            }
            at = site.at(inner.ip());
        }
        return at instanceof SimHost host ? new Destination(host, inner) : null;
    }

    private @Nullable NatDevice natFor(NetworkSite site, PacketType type) {
        NatDevice nat = site.nat;
        if (nat == null || !type.tcp()) {
            return nat;
        }
        NatDevice tcp = site.tcp;
        if (tcp == null) {
            tcp = nat.forTcp(streams.of("nat tcp", site.number));
            site.tcp = tcp;
        }
        return tcp;
    }

    /** Returns the NAT-PMP and PCP server of a site whose router supports port mapping. */
    PortService ports(NetworkSite site) {
        PortService made = site.ports;
        if (made == null) {
            NatDevice udp = Objects.requireNonNull(site.nat);
            PortMappingSupport portMapping = Objects.requireNonNull(udp.portMappingSupport());
            NatPortTable table = new NatPortTable(portMapping.responseMode(), udp, Objects.requireNonNull(tcp(site)));
            made = new PortService(portMapping.pcp(), portMapping.leaseMax().toSeconds(), table);
            site.ports = made;
        }
        return made;
    }

    /** The port mapping table of one NAT. */
    private record NatPortTable(PortMappingSupport.ResponseMode responseMode, NatDevice udp, NatDevice tcp)
            implements PortTable {
        private static final IpAddress BEHIND_ANOTHER = IpAddress.parse("192.168.0.2");

        private NatDevice table(PortMapping.Kind kind) {
            return kind == PortMapping.Kind.TCP ? tcp : udp;
        }

        @Override
        public IpAddress external() {
            return responseMode == PortMappingSupport.ResponseMode.PRIVATE ? BEHIND_ANOTHER : udp.external();
        }

        @Override
        public OptionalInt open(PortMapping.Kind kind, Endpoint inner, int outerPort, long untilNs) {
            return switch (responseMode) {
                case GRANTS, PRIVATE ->
                    OptionalInt.of(table(kind)
                            .addRequestedMapping(inner, outerPort, untilNs)
                            .port());
                case LIES -> OptionalInt.of(inner.port());
                case REFUSES -> OptionalInt.empty();
            };
        }

        @Override
        public void shut(PortMapping.Kind kind, Endpoint inner) {
            table(kind).removeRequestedMapping(inner);
        }
    }

    /** Returns the TCP table of a site's NAT, or null if the site has no NAT. */
    @Nullable
    NatDevice tcp(NetworkSite site) {
        return natFor(site, PacketType.SEGMENT);
    }
}

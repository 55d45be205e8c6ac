package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.portmapping.PortService;
import dev.starling.internal.simulator.link.PacketType;
import dev.starling.sim.LinkModel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A network: a single public host, the hosts behind a home router, or the homes behind a carrier NAT. Sites nest. The
 * outermost site is attached to the internet and determines the latency of the paths.
 */
public final class NetworkSite implements AddressOwner {
    public final int number;
    /** The NAT between this network and the outer one, or null for a public host. */
    public final @Nullable NatDevice nat;
    /** The TCP table of the same NAT, which is created for the first connection. */
    @Nullable
    NatDevice tcp;
    /** The network on the outer side of the NAT, or null for the internet. */
    public final @Nullable NetworkSite outer;
    /** Whether the members can reach each other only through the NAT, as behind a carrier. */
    private final boolean isolated;

    private @Nullable AddressOwner only;
    private @Nullable IpAddress onlyAt;
    private @Nullable Map<IpAddress, AddressOwner> others;
    private @Nullable AccessLinkState link;
    int partition;

    /** The sites that packets from this one do not reach, once for each fault that is in effect. */
    public final List<NetworkSite> blocked = new ArrayList<>(0);

    /** The only destination ports for which outbound TCP is allowed, or null for all. */
    public @Nullable Set<Integer> tcpOut;
    /** The NAT-PMP and PCP server at {@link #router}, or null. */
    @Nullable
    PortService ports;

    private @Nullable List<SimSocket> listeners;

    NetworkSite(int number, @Nullable NatDevice nat, @Nullable NetworkSite outer, boolean isolated) {
        this.number = number;
        this.nat = nat;
        this.outer = outer;
        this.isolated = isolated;
    }

    /** Returns the internal address of the home router, or null if the hosts have no such gateway. */
    public @Nullable IpAddress router() {
        return nat == null || !nat.translates() || isolated ? null : Topology.router(number);
    }

    /** Returns whether a destination is this site's port mapping server. */
    boolean isPortMappingServer(Endpoint to) {
        return to.port() == PortService.PORT
                && nat != null
                && nat.portMappingSupport() != null
                && to.ip().equals(router());
    }

    /** Returns whether the firewall allows an outbound packet to a destination. */
    boolean allowsOutbound(PacketType type, Endpoint to) {
        return type != PacketType.SYN || tcpOut == null || tcpOut.contains(to.port());
    }

    /** Returns the outermost site that contains this one. */
    public NetworkSite outermost() {
        NetworkSite at = this;
        while (at.outer != null) {
            at = at.outer;
        }
        return at;
    }

    void attach(IpAddress ip, AddressOwner what) {
        if (only == null) {
            only = what;
            onlyAt = ip;
            return;
        }
        Map<IpAddress, AddressOwner> more = others;
        if (more == null) {
            more = new HashMap<>();
            others = more;
        }
        more.put(ip, what);
    }

    /** Returns the owner of an address in this network, or null. */
    @Nullable
    AddressOwner at(IpAddress ip) {
        if (ip.equals(onlyAt)) {
            return only;
        }
        Map<IpAddress, AddressOwner> more = others;
        return more == null ? null : more.get(ip);
    }

    /** Returns the owner of an address if members can reach it without passing the NAT, or null. */
    @Nullable
    AddressOwner neighbour(IpAddress ip) {
        return isolated ? null : at(ip);
    }

    /**
     * Returns the sockets that receive multicast in this network. Homes behind a carrier do not receive each other's
     * multicast.
     */
    List<SimSocket> listeners() {
        List<SimSocket> all = listeners;
        if (all == null) {
            all = new ArrayList<>();
            listeners = all;
        }
        return all;
    }

    /** Returns the state of this site's access link, which is created on first use. */
    AccessLinkState link() {
        AccessLinkState state = link;
        if (state == null) {
            state = new AccessLinkState(number);
            link = state;
        }
        return state;
    }

    /** Returns this site's own link model, or the general one if it has no override. */
    LinkModel model(LinkModel general) {
        AccessLinkState state = link;
        LinkModel own = state == null ? null : state.own;
        return own == null ? general : own;
    }
}

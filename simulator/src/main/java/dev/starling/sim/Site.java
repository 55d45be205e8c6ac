package dev.starling.sim;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.doors.PortService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A network of its own: a public host, the hosts behind a home's box, or the homes behind a carrier's. Sites nest;
 * the outermost one has its place on the internet, from which the latency of its paths follows.
 */
final class Site implements Attachment {
    final int number;
    /** Between this network and the outer one; null for a public host. */
    final @Nullable NatBox box;
    /** The same box's table for TCP, made when a connection first passes it. */
    @Nullable
    NatBox tcp;
    /** The network on the other side of the box; null for the internet. */
    final @Nullable Site outer;
    /** Whether what is attached reaches each other only through the box, as behind a carrier. */
    private final boolean isolated;

    private @Nullable Attachment only;
    private @Nullable IpAddress onlyAt;
    private @Nullable Map<IpAddress, Attachment> others;
    private @Nullable LinkState link;
    int partition;
    /** The only ports to which connections of TCP are let out; null for all. */
    @Nullable
    Set<Integer> tcpOut;
    /** Who answers wishes for port mappings at {@link #router}; null where nobody does. */
    @Nullable
    PortService ports;

    private @Nullable List<SimSocket> listeners;

    Site(int number, @Nullable NatBox box, @Nullable Site outer, boolean isolated) {
        this.number = number;
        this.box = box;
        this.outer = outer;
        this.isolated = isolated;
    }

    /** The inner address of this home's box; null where hosts have no such neighbour. */
    @Nullable
    IpAddress router() {
        return box == null || !box.translates() || isolated ? null : Topology.router(number);
    }

    /** Whether something is a wish for a port mapping, and somebody here hears it. */
    boolean takesWish(Endpoint to) {
        return to.port() == PortService.PORT
                && box != null
                && box.doors() != null
                && to.ip().equals(router());
    }

    /** Whether its firewall lets a packet out to there. */
    boolean letsOut(Passage passage, Endpoint to) {
        return passage != Passage.SYN || tcpOut == null || tcpOut.contains(to.port());
    }

    /** The outermost network around this one. */
    Site place() {
        Site at = this;
        while (at.outer != null) {
            at = at.outer;
        }
        return at;
    }

    void attach(IpAddress ip, Attachment what) {
        if (only == null) {
            only = what;
            onlyAt = ip;
            return;
        }
        Map<IpAddress, Attachment> more = others;
        if (more == null) {
            more = new HashMap<>();
            others = more;
        }
        more.put(ip, what);
    }

    /** What has an address of this network. */
    @Nullable
    Attachment at(IpAddress ip) {
        if (ip.equals(onlyAt)) {
            return only;
        }
        Map<IpAddress, Attachment> more = others;
        return more == null ? null : more.get(ip);
    }

    /** What a neighbour reaches without passing the box. */
    @Nullable
    Attachment neighbour(IpAddress ip) {
        return isolated ? null : at(ip);
    }

    /** Sockets that hear what is multicast here; behind a carrier nobody hears anybody. */
    List<SimSocket> listeners() {
        List<SimSocket> all = listeners;
        if (all == null) {
            all = new ArrayList<>();
            listeners = all;
        }
        return all;
    }

    /** The state of this site's link, made when a model first needs one. */
    LinkState link() {
        LinkState state = link;
        if (state == null) {
            state = new LinkState(number);
            link = state;
        }
        return state;
    }

    /** The model of this site's own link, or else the general one. */
    LinkModel model(LinkModel general) {
        LinkState state = link;
        LinkModel own = state == null ? null : state.own;
        return own == null ? general : own;
    }
}

package dev.starling.internal.host.libp2p.resources;

import dev.starling.config.SwarmConfig;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.libp2p.resources.Refusal;
import java.util.Optional;

/** Describes the limits of the swarm, the multiplexer and the resource manager for the log. */
public final class HostLimits {
    private static final String RAISE = SettingHint.CONNECTIONS.after("raise the connection limits");

    private HostLimits() {}

    /** Returns the limit behind the code with which the swarm has dropped a link, if a limit is the cause. */
    public static Optional<Limit> ofDrop(CloseCode code, boolean outbound, SwarmConfig config) {
        SwarmConfig.Inbound in = config.inbound();
        SwarmConfig.Connections all = config.connections();
        String direction = outbound ? "outbound" : "inbound";
        String total = (outbound ? all.outMax() : all.inMax()) + " " + direction + " connections, and " + all.max()
                + " in total";
        SwarmConfig.Watermarks marks =
                outbound ? all.trimming().outbound() : all.trimming().inbound();
        return Optional.ofNullable(
                switch (code) {
                    case TOO_MANY ->
                        new Limit(direction + "-connections", "refused an " + direction + " connection", total, RAISE);
                    case EVICTED ->
                        new Limit(direction + "-connections", "closed a connection for a new one", total, RAISE);
                    case TRIMMED ->
                        new Limit(
                                direction + "-watermark",
                                "closed an idle connection",
                                marks.high() + " " + direction + " connections at the high watermark",
                                RAISE);
                    case TOO_MANY_PENDING, PUSHED_OUT ->
                        new Limit(
                                "handshakes",
                                "dropped an inbound connection before its handshake had ended",
                                in.pendingMax() + " concurrent handshakes",
                                RAISE);
                    case TOO_MANY_OF_ADDRESS ->
                        new Limit(
                                "connections-of-address",
                                "refused an inbound connection",
                                in.perAddressMax() + " connections from one IP address, and " + in.perSiteMax()
                                        + " from one IPv6 site",
                                RAISE);
                    case TOO_FAST ->
                        new Limit(
                                "connection-rate",
                                "refused an inbound connection",
                                "a burst of " + in.addressBurst()
                                        + " new connections from one IP address, and then one in "
                                        + in.addressPeriodNs() / 1_000_000 + " ms",
                                RAISE);
                    case TOO_MANY_OF_PEER ->
                        new Limit(
                                "connections-of-peer",
                                "refused a connection",
                                all.perPeerMax() + " connections with one peer",
                                "this is harmless while both sides redial on a slow or changing path; if it continues,"
                                        + " let that peer reuse its connections (SwarmConfig.Connections.perPeerMax raises the limit)");
                    case TOO_MANY_CONNECTS ->
                        new Limit(
                                "connection-requests",
                                "refused a connection request",
                                config.dialing().limits().connectsMax() + " pending requests",
                                RAISE);
                    default -> null;
                });
    }

    public static Limit tags(SwarmConfig config) {
        return new Limit("tags", "ignored a peer's tag", config.connections().taggedMax() + " tagged peers", RAISE);
    }

    public static Limit of(Refusal refusal) {
        String scope = refusal.scope().split(" ", 2)[0];
        String kind = refusal.resource().split("\\.", 2)[0];
        return new Limit(
                "resource-" + kind,
                kind.equals("connections") ? "refused a connection" : "refused a stream",
                refusal.limit() + " " + refusal.resource() + " in the scope " + scope,
                "raise " + refusal.setting() + " (PeerOptions.resources)");
    }

    static Limit streamShare(Refusal refusal) {
        return new Limit(
                "streams-of-address",
                "refused a stream",
                refusal.limit() + " inbound streams, of which one IP address holds no more than remain free",
                "raise " + refusal.setting() + " (PeerOptions.resources)");
    }

    public static Limit inboundStreams(int max) {
        return new Limit(
                "inbound-streams",
                "reset a remote peer's new stream",
                max + " inbound streams on one connection",
                "raise the limit (PeerOptions.yamux)");
    }

    public static Limit waitingStreams(int max) {
        return new Limit(
                "waiting-streams",
                "refused to open a stream",
                max + " streams that wait to be opened on one connection",
                "open fewer at once, or raise the limit (PeerOptions.yamux)");
    }
}

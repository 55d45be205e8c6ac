package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.List;
import java.util.Optional;

/** @deprecated Use {@link Connectivity}. */
@Deprecated
public final class Reach {
    private Reach() {}

    /** @deprecated Use {@link Connectivity#install}. */
    @Deprecated
    public static void joins(PeerOptions options) {
        Connectivity.install(options);
    }

    /** @deprecated Use {@link Connectivity#acceptsUnsolicitedInbound}. */
    @Deprecated
    public static boolean isByStrangers(ProtocolHost host) {
        return Connectivity.acceptsUnsolicitedInbound(host);
    }

    /** @deprecated Use {@link Connectivity#onReachabilityChange}. */
    @Deprecated
    public static Runnable watch(ProtocolHost host, Runnable changed) {
        return Connectivity.onReachabilityChange(host, changed);
    }

    /** @deprecated Use {@link Connectivity#unconfirmedAddresses}. */
    @Deprecated
    public static List<Multiaddr> doubtful(Peer peer) {
        return Connectivity.unconfirmedAddresses(peer);
    }

    /** @deprecated Use {@link Connectivity#confirmedAddresses}. */
    @Deprecated
    public static List<Multiaddr> reached(Peer peer) {
        return Connectivity.confirmedAddresses(peer);
    }

    /** @deprecated Use {@link Connectivity#stunServers}. */
    @Deprecated
    public static List<Endpoint> reflectors(Peer peer) {
        return Connectivity.stunServers(peer);
    }

    /** @deprecated Use {@link Connectivity#describeNat}. */
    @Deprecated
    public static Optional<String> nat(Peer peer) {
        return Connectivity.describeNat(peer);
    }
}

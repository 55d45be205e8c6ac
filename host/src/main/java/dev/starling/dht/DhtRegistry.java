package dev.starling.dht;

import dev.starling.internal.host.listen.JoinedDhts;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The DHTs that one host has joined. */
final class DhtRegistry implements JoinedDhts {
    private final List<Subscription> registrations = new ArrayList<>();
    private final List<DhtService> all = new ArrayList<>();

    /** Joins the requested DHT. Without options, returns the first joined DHT, or joins the public one. */
    synchronized DhtService join(ProtocolHost host, Optional<DhtOptions> wanted) {
        if (wanted.isEmpty() && !all.isEmpty()) {
            return all.getFirst();
        }
        DhtOptions options = wanted.orElseGet(DhtOptions::publicIpfs);
        for (DhtService joined : all) {
            if (joined.usesAnyOf(options.protocols())) {
                throw new PeerException(
                        PeerException.Code.UNSUPPORTED,
                        "this peer has already joined the DHT "
                                + options.protocols().getFirst()
                                + "; Dht.on(peer) returns the first DHT that it has joined");
            }
        }
        DhtService fresh = new DhtService(host, options);
        registrations.add(host.add(fresh));
        all.add(fresh);
        return fresh;
    }

    @Override
    public synchronized void leaveAll() {
        registrations.forEach(Subscription::close);
        registrations.clear();
        all.forEach(DhtService::forgetNodes);
        all.clear();
    }
}

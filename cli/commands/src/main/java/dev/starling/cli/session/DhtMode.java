package dev.starling.cli.session;

import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.peer.Peer;
import java.util.Locale;

/** A host's role in the Kademlia DHT. */
public enum DhtMode {
    AUTO(DhtOptions.Mode.AUTO),
    SERVER(DhtOptions.Mode.SERVER),
    CLIENT(DhtOptions.Mode.CLIENT),
    /** The host does not join the DHT. */
    OFF(DhtOptions.Mode.CLIENT);

    private final DhtOptions.Mode mode;

    DhtMode(DhtOptions.Mode mode) {
        this.mode = mode;
    }

    public void join(Peer peer, boolean privateNetwork) {
        if (this != OFF) {
            Dht.on(peer, (privateNetwork ? DhtOptions.anyLocalDht() : DhtOptions.publicIpfs()).mode(mode));
        }
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}

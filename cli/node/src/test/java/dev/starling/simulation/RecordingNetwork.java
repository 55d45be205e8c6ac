package dev.starling.simulation;

import dev.starling.node.host.ContactNetwork;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A profile's network that counts the attempts to open a stream, and fails them on request. */
final class RecordingNetwork implements ContactNetwork {
    private final ContactNetwork host;
    int attempts;

    @Nullable
    PeerException failure;

    RecordingNetwork(ContactNetwork host) {
        this.host = host;
    }

    @Override
    public Stream open(Ticket contact, String service, Duration timeout) {
        attempts++;
        if (failure != null) {
            throw failure;
        }
        return host.open(contact, service, timeout);
    }

    @Override
    public Subscription serve(String service, List<String> allowed, Handler handler) {
        return host.serve(service, allowed, handler);
    }
}

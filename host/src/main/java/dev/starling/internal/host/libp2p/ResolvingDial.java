package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkLoop;
import java.util.List;

/** A dial that first resolves a DNS name. Its fields are confined to the host's event loop. */
final class ResolvingDial implements Dialing {
    private final TransportRegistry links;
    private final LinkLoop home;
    private final LinkAcceptor connected;
    private final Failure failure;
    private boolean cancelled;
    private Runnable cancelStep = () -> {};

    private ResolvingDial(TransportRegistry links, LinkLoop home, LinkAcceptor connected, Failure failure) {
        this.links = links;
        this.home = home;
        this.connected = connected;
        this.failure = failure;
    }

    static Dialing begin(
            TransportRegistry links, LinkLoop home, Multiaddr address, LinkAcceptor connected, Failure failure) {
        ResolvingDial dialing = new ResolvingDial(links, home, connected, failure);
        home.execute(() -> dialing.resolve(address));
        return dialing;
    }

    private void resolve(Multiaddr address) {
        if (!cancelled) {
            Resolving resolving = links.resolve(
                    address, early -> {}, answer -> found(address, answer.addresses(), answer.problems()));
            cancelStep = resolving::cancel;
        }
    }

    private void found(Multiaddr address, List<Multiaddr> addresses, List<String> problems) {
        if (cancelled) {
            return;
        }
        if (addresses.isEmpty()) {
            failure.failed("name", "cannot resolve " + address + ": " + String.join("; ", problems));
            return;
        }
        Dialing dialing = links.dialLink(addresses.getFirst(), DialMode.Kind.FROM_ANY_PORT, connected, failure);
        cancelStep = dialing::cancel;
    }

    @Override
    public void cancel() {
        home.execute(() -> {
            cancelled = true;
            cancelStep.run();
        });
    }
}

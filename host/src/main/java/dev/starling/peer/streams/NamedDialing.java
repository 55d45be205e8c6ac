package dev.starling.peer.streams;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Resolving;
import java.util.List;

/** A dial that first resolves a DNS name. Its fields are confined to the host's event loop. */
final class NamedDialing implements Dialing {
    private final LinkDriver links;
    private final LinkLoop home;
    private final LinkAcceptor connected;
    private final Failure failure;
    private boolean over;
    private Runnable undo = () -> {};

    private NamedDialing(LinkDriver links, LinkLoop home, LinkAcceptor connected, Failure failure) {
        this.links = links;
        this.home = home;
        this.connected = connected;
        this.failure = failure;
    }

    static Dialing begin(LinkDriver links, LinkLoop home, Multiaddr address, LinkAcceptor connected, Failure failure) {
        NamedDialing dialing = new NamedDialing(links, home, connected, failure);
        home.execute(() -> dialing.look(address));
        return dialing;
    }

    private void look(Multiaddr address) {
        if (!over) {
            Resolving resolving =
                    links.resolve(address, answer -> found(address, answer.addresses(), answer.problems()));
            undo = resolving::cancel;
        }
    }

    private void found(Multiaddr address, List<Multiaddr> addresses, List<String> problems) {
        if (over) {
            return;
        }
        if (addresses.isEmpty()) {
            failure.failed("name", "cannot resolve " + address + ": " + String.join("; ", problems));
            return;
        }
        Dialing dialing = links.dialFromAnyPort(addresses.getFirst(), connected, failure);
        undo = dialing::cancel;
    }

    @Override
    public void cancel() {
        home.execute(() -> {
            over = true;
            undo.run();
        });
    }
}

package dev.starling.reach;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.path.PathTalk;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.relay.RelayMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A relay that brings two together tells each from where it has the other. Whoever calls dials there at once, while the called opens his router
 * for him, so that the direct way is there as soon as the one over the relay. Where it comes to nothing {@link HolePuncher} and {@link Ways} take over.
 */
final class Introductions implements HostProtocol {
    /** Whoever is called knows nothing of the other side but the relay's word: a few datagrams open the router. */
    private static final long OPENS_NS = 300_000_000L;

    /**
     * So late the caller may still come. A SYN is kept up for as long, by both: a Linux router remembers the sequence number of one that was given up, and drops
     * what a listening socket answers in its place.
     */
    private static final long COMES_NS = 2_900_000_000L;

    private static final int OPENS_MAX = 64;
    /** Within {@link #OPENS_NS}: those who come directly would push those out of the handshakes who have no way but the relay. */
    private static final int AT_ONCE_MAX = 14;
    /** In round trips to the relay: the dial takes as many as there are to the other side, which is no farther away than by the relay. */
    private static final int ROUND_TRIPS = 4;

    private static final long MARGIN_NS = 100_000_000L;

    private final Paths paths;
    private volatile @Nullable ProtocolHost host;
    private int opens;
    private int young;

    Introductions(Paths paths) {
        this.paths = paths;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    /** We have asked a relay for a peer; on its loop. */
    void calls(HostConnection relay, PeerId wanted) {
        ProtocolHost present = host;
        if (present == null || !relay.speaks(PathTalk.WITNESS)) {
            return;
        }
        long askedNs = relay.loop().nowNs();
        Question.ask(relay, Optional.of(wanted), testimony -> {
            List<Multiaddr> to = HolePuncher.worthDialing(testimony.ways(), relay);
            long marginNs = to.stream().anyMatch(Introductions::isTcp) ? COMES_NS : MARGIN_NS;
            Duration within = Duration.ofNanos(ROUND_TRIPS * (relay.loop().nowNs() - askedNs) + marginNs);
            if (!to.isEmpty()) {
                present.home().execute(() -> dial(present, wanted, to, within));
            }
        });
    }

    private void dial(ProtocolHost present, PeerId wanted, List<Multiaddr> to, Duration within) {
        if (LostWays.isDirect(present, wanted)) {
            return;
        }
        present.connectDirectly(
                wanted,
                to,
                /* meeting= */ true,
                within,
                new ProtocolHost.Answer() {
                    @Override
                    public void connected(HostConnection connection) {
                        paths.met(connection, /* sprayed= */ false);
                        present.count("introduced");
                    }

                    @Override
                    public void failed(PeerException why) {
                        present.count("introduced-in-vain");
                    }
                });
    }

    /** A relay with which we have a place brings somebody; on its loop. */
    void called(HostConnection relay, RelayMessage by) {
        ProtocolHost present = host;
        List<Multiaddr> from = HolePuncher.worthDialing(by.addresses(), relay);
        if (present != null && !from.isEmpty() && by.peer().isPresent()) {
            present.home().execute(() -> open(present, by.peer().get(), from));
        }
    }

    private void open(ProtocolHost present, PeerId caller, List<Multiaddr> from) {
        if (opens >= OPENS_MAX || young >= AT_ONCE_MAX || LostWays.isDirect(present, caller)) {
            return;
        }
        opens++;
        paths.expects(caller);
        LinkLoop home = present.home();
        young++;
        home.timer(() -> young--).at(home.nowNs() + OPENS_NS);
        for (Multiaddr address : from) {
            Dialing dial = present.meet(address, (code, reason) -> {});
            home.timer(dial::cancel).at(home.nowNs() + (isTcp(address) ? COMES_NS : OPENS_NS));
        }
        home.timer(() -> {
                    opens--;
                    paths.meetsNot(caller);
                })
                .at(home.nowNs() + COMES_NS);
    }

    private static boolean isTcp(Multiaddr address) {
        return address.has(MultiaddrProtocol.TCP);
    }
}

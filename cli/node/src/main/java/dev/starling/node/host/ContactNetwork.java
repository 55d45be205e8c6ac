package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.LimitLog;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Streams to and from contacts under the profile's identity, whichever process has it. The streams need not support
 * {@link Stream#connection}. Implementations are thread-safe.
 */
public interface ContactNetwork {
    /** The entry of an allow-list that admits every contact. */
    String ANY_CONTACT = TunnelDeclaration.ANY_CONTACT;

    /** The beginning of the names of Starling's own services, which are not shown as tunnels. */
    String INTERNAL_PREFIX = "starling/";

    /** The subcode of a failure for which the contact is not to blame: the profile's own host is suspended or incompatible. */
    String LOCAL_HOST = "local-host";

    /** Returns whether a failure has the subcode {@link #LOCAL_HOST}. */
    static boolean isLocal(PeerException failure) {
        return failure.subcode().filter(LOCAL_HOST::equals).isPresent();
    }

    /** Serves one stream on a thread of its own. The stream is closed on return, and reset after an exception. */
    interface Handler {
        void serve(PeerId caller, Stream stream) throws Exception;
    }

    /**
     * Makes one attempt to open a stream to a peer's service, and blocks meanwhile.
     *
     * @throws PeerException with the codes of {@link dev.starling.net.tunnel.RemoteService#open}
     */
    Stream open(Ticket contact, String service, Duration timeout);

    /**
     * Serves a service until the result is closed, which resets its streams.
     *
     * @param allowed contact names, peer ids or {@link #ANY_CONTACT}. Removing a contact resets its streams
     * @throws PeerException with {@code UNSUPPORTED} if the name is in use
     */
    Subscription serve(String service, List<String> allowed, Handler handler);

    /** Returns the log of reached limits of the profile's peer, if that peer runs in this process. It does not block. */
    default Optional<LimitLog> limits() {
        return Optional.empty();
    }
}

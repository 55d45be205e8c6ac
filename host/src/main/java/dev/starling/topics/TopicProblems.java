package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.Problem;
import dev.starling.internal.host.problems.TimedProblem;
import dev.starling.internal.host.problems.WarningQuota;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Logs the topics that have no peers. Runs on the host's event loop. */
final class TopicProblems {
    /** Long enough for five lookups. */
    private static final long GRACE_NS = 30 * SECOND;

    private final ProtocolHost host;
    private final TopicPeerFinder finder;
    private final WarningQuota quota;
    private final Map<String, TimedProblem> byTopic = new HashMap<>();

    TopicProblems(ProtocolHost host, TopicPeerFinder finder) {
        this.host = host;
        this.finder = finder;
        quota = new WarningQuota(InternalHost.of(host).problems(), "topics without peers");
    }

    /** Starts to watch a topic, which the log calls {@code label}. */
    void watch(String topic, String label) {
        forget(topic);
        Problem problem = new Problem(
                InternalHost.of(host).problems(),
                GRACE_NS,
                () -> label + " has no peers, because " + cause(topic),
                () -> label + " has peers now");
        byTopic.put(topic, new TimedProblem(host.eventLoop(), problem.within(quota)));
    }

    void update(String topic, boolean alone) {
        TimedProblem problem = byTopic.get(topic);
        if (problem != null) {
            problem.update(alone);
        }
    }

    void forget(String topic) {
        TimedProblem problem = byTopic.remove(topic);
        if (problem != null) {
            problem.cancel();
        }
    }

    void cancel() {
        byTopic.values().forEach(TimedProblem::cancel);
        byTopic.clear();
    }

    private String cause(String topic) {
        if (host.connections().isEmpty()) {
            return host.bootstrap().isEmpty()
                    ? "this peer has no connection and no bootstrap peer; add one, enable mdns, or connect to a member"
                    : "no bootstrap peer is connected";
        }
        Optional<PeerId> refusing = finder.refusingServer(topic);
        if (refusing.isPresent()) {
            return "the rendezvous point " + refusing.get()
                    + " has reached a limit; raise the limit that its log names, or" + " join fewer topics";
        }
        if (finder.unreached(topic) > 0) {
            return "no other member was found that can be reached; check that the others are still running, and that the"
                    + " seed is a relay with free capacity";
        }
        if (host.connections().stream().noneMatch(RendezvousClient::isPoint)) {
            return "no connected peer has joined it or is a rendezvous point; bootstrap from a seed, or connect to a member";
        }
        return "no other member was found or could be reached; check that the others are running, and use the same name,"
                + " secret and bootstrap peer, and that the seed's log names no limit";
    }
}

package dev.starling.cli.topic;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.session.HostSession;
import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.node.host.BridgedTopic;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.topics.Gossip;
import dev.starling.topics.Sent;
import dev.starling.topics.Topic;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Publishes the lines of an input to a topic, no faster than the neighbours accept them. */
final class LinePublisher {

    /** The time to wait for a confirmation after Ctrl-C. */
    static final Duration STOP_WAIT = Duration.ofSeconds(1);

    private final HostSession session;
    private final BridgedTopic bridged;
    private final Duration timeout;
    private final Consumer<String> notes;
    /** The neighbours that accepted the last delivered line. */
    private final Set<PeerId> sentTo = new LinkedHashSet<>();

    /** The router that published the last line, and its topic. */
    private Gossip gossip;

    private Topic topic;
    private long lines;
    private long accepted;
    private long undelivered;
    /** Whether publishing has continued without a neighbour that was still in the topic. */
    private boolean outpaced;

    private boolean alone;
    private @Nullable Stuck stuck;

    /** A line that none of these neighbours accepted in time. */
    private record Stuck(Pending<Sent> line, List<PeerId> peers) {}

    LinePublisher(HostSession session, BridgedTopic bridged, Duration timeout, Consumer<String> notes) {
        this.session = session;
        gossip = Gossip.on(session.peer());
        this.bridged = bridged;
        topic = bridged.active().topic();
        this.timeout = timeout;
        this.notes = notes;
    }

    /** Publishes until the input ends. */
    void run(InputStream input) {
        LineInput in = new LineInput(input);
        for (LineInput.Line line = read(in); line != null; line = read(in)) {
            lines++;
            if (line.problem() == LineInput.Problem.NONE) {
                publish(line.text());
            } else {
                undelivered++;
                notes.accept("not published: " + line.problem().text);
            }
        }
    }

    private LineInput.@Nullable Line read(LineInput in) {
        return session.await("input", () -> Optional.ofNullable(next(in))).orElse(null);
    }

    static LineInput.@Nullable Line next(LineInput in) {
        try {
            return in.next();
        } catch (IOException e) {
            throw new CommandFailed("cannot read stdin: " + FileProblems.text(e));
        }
    }

    private void publish(String line) {
        if (!awaitNeighbour() || isStuck()) {
            undelivered++;
            return;
        }
        BridgedTopic.Side side = bridged.active();
        gossip = Gossip.on(side.peer());
        topic = side.topic();
        try {
            Pending<Sent> leaving = topic.publish(line);
            Optional<Sent> sent = session.await("publish", () -> leaving.await(timeout));
            if (sent.isPresent()) {
                left(sent.get());
            } else {
                stuck = new Stuck(leaving, topic.peers());
                notes.accept("no peer in the topic accepted a line " + TopicCommand.within(timeout)
                        + "; further lines are lost until one does. Wait longer with --timeout");
            }
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.TOO_LARGE && e.code() != PeerException.Code.BUSY) {
                throw e;
            }
            undelivered++;
            notes.accept("not published: " + e.getMessage());
        }
    }

    private void left(Sent sent) {
        if (sent.to().isEmpty()) {
            undelivered++;
            return;
        }
        for (PeerId peer : sentTo) {
            if (!sent.to().contains(peer) && topic.peers().contains(peer)) {
                outpaced = true;
                notes.accept(
                        peer
                                + " does not keep up with the published lines; publishing continues, so that peer may miss lines");
            }
        }
        accepted++;
        sentTo.clear();
        sentTo.addAll(sent.to());
    }

    /** Returns whether all current neighbours are still blocked on an earlier line. */
    private boolean isStuck() {
        Stuck last = stuck;
        if (last != null && last.line.isDone()) {
            stuck = null;
            last.line.await(Duration.ZERO).ifPresent(this::left);
            return false;
        }
        return last != null && last.peers.containsAll(bridged.active().topic().peers());
    }

    /** Waits for a first neighbour. After one timeout, later lines do not wait again. */
    private boolean awaitNeighbour() {
        Duration wait = alone ? Duration.ZERO : timeout;
        boolean there = session.await("peers", () -> bridged.awaitNeighbour(wait));
        if (!there && !alone) {
            notes.accept("nobody else is in the topic; messages are lost until another peer joins");
        }
        alone = !there;
        return there;
    }

    /** Returns whether the input was empty, in which case the user only wants to listen. */
    boolean isSilent() {
        return lines == 0;
    }

    /**
     * Blocks until a neighbour has received all lines.
     *
     * @throws CommandFailed if a line reached no peer
     */
    void finish() {
        if (isStuck()) {
            undelivered++;
        }
        if (undelivered > 0) {
            throw new CommandFailed(
                    undelivered == lines
                            ? (lines == 1 ? "the message was" : "the " + lines + " messages were") + " not delivered: "
                                    + (alone
                                            ? "no other peer joined the topic " + topic.name() + " "
                                                    + TopicCommand.within(timeout)
                                                    + "; check --bootstrap, or wait longer with --timeout"
                                            : "see above")
                            : undelivered + " of " + lines + " messages were not delivered");
        }
        boolean arrived = session.await("arrival", () -> gossip.closeAndConfirm(timeout));
        if (!arrived) {
            throw new CommandFailed(
                    "no peer has confirmed the messages, so they may not have arrived; publish again, or wait longer with --timeout");
        }
        requireAllKeptUp();
    }

    private void requireAllKeptUp() {
        if (outpaced) {
            throw new CommandFailed("a peer in the topic did not keep up, and may have missed messages");
        }
    }

    /**
     * Like {@link #finish}, with a short wait, when the command is stopped before its input has ended.
     *
     * @throws CommandFailed if a line may not have arrived
     */
    void finishStopped() {
        if (accepted < lines) {
            throw new CommandFailed((lines - accepted) + " of " + lines + " messages were not delivered");
        }
        if (lines > 0 && !gossip.closeAndConfirm(STOP_WAIT)) {
            throw new CommandFailed("no peer has confirmed the last messages, so they may not have arrived");
        }
        requireAllKeptUp();
    }
}

package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.core.SpanRecord.Kind;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.StreamMessage;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An application-level ping over SRP. It uses STREAM if the other peer is linked, and otherwise QUERY, whose response
 * returns along the relays. There is one instance per peer and group, which answers pings as soon as it is created.
 */
public final class Pinger implements AutoCloseable {
    /** The error of a ping's span if no PONG has arrived. */
    static final String NO_ANSWER = "no answer";

    private static final String EVENT = "ping";

    private final World world;
    private final Peer peer;
    private final PeerGroup cluster;
    private final Map<String, Pending<Duration>> open = new ConcurrentHashMap<>();
    private final Subscription streams;
    private final Subscription questions;
    private final Optional<JobTraces> traces;
    private final AtomicInteger unicasts = new AtomicInteger();
    private final AtomicInteger queries = new AtomicInteger();

    /** Starts answering pings. */
    public Pinger(World world, Peer peer, PeerGroup cluster) {
        this(world, peer, cluster, Optional.empty());
    }

    Pinger(World world, Peer peer, PeerGroup cluster, Optional<JobTraces> traces) {
        this.traces = traces;
        this.world = world;
        this.peer = peer;
        this.cluster = cluster;
        streams = cluster.onUnicast(this::onStream);
        questions = cluster.onQuery(question ->
                question.json().text().contains("\"ping\":\"" + peer.srpId().hex() + "\"")
                        ? Optional.of(Bytes.utf8("PONG").toArray())
                        : Optional.empty());
    }

    private void onStream(StreamMessage message) {
        String[] words = message.text().split(" ", 2);
        if (words.length < 2) {
            return;
        }
        switch (words[0]) {
            case "PING" -> {
                // The run may end as soon as the response arrives, so its span is recorded first.
                traces.ifPresent(known ->
                        known.moment("ping " + words[1], "PONG", "PING", peer.label(), "PONG", Kind.SERVER, Map.of()));
                cluster.sendUnicast(
                        message.from(), EVENT, Bytes.utf8("PONG " + words[1]).toArray());
            }
            case "PONG" -> {
                Pending<Duration> waiting = open.remove(words[1]);
                if (waiting != null) {
                    waiting.complete(world.elapsed());
                }
            }
            default -> {}
        }
    }

    /** Returns the time from PING to PONG, or empty if no PONG arrived within {@code timeout}. */
    public Optional<Duration> ping(Bytes target, Duration timeout) {
        return ping(target, timeout, new JobClock(world));
    }

    /** Pings with a timeout on a job's clock. */
    Optional<Duration> ping(Bytes target, Duration timeout, JobClock clock) {
        Duration sent = world.elapsed();
        return pong(target, timeout, clock).map(answered -> answered.minus(sent));
    }

    private Optional<Duration> pong(Bytes target, Duration timeout, JobClock clock) {
        boolean linked = peer.srpLink(target).isPresent();
        String id = peer.label() + "-" + (linked ? unicasts.getAndIncrement() : "query-" + queries.getAndIncrement());
        AtomicReference<Optional<String>> error = new AtomicReference<>(Optional.empty());
        Optional<Runnable> endSpan =
                traces.map(known -> known.begin("ping " + id, peer.label(), "PING", Kind.CLIENT, error::get));
        try {
            Optional<Duration> answered =
                    linked ? byUnicast(id, target, timeout, clock) : byQuery(target, timeout, clock);
            if (answered.isEmpty()) {
                error.set(Optional.of(NO_ANSWER));
            }
            return answered;
        } catch (RuntimeException e) {
            error.set(Optional.of(e.toString()));
            throw e;
        } finally {
            endSpan.ifPresent(Runnable::run);
        }
    }

    private Optional<Duration> byUnicast(String id, Bytes target, Duration timeout, JobClock clock) {
        Pending<Duration> waiting = world.pending();
        open.put(id, waiting);
        try {
            cluster.sendUnicast(target, EVENT, Bytes.utf8("PING " + id).toArray());
            return clock.await(waiting, timeout);
        } finally {
            open.remove(id);
        }
    }

    private Optional<Duration> byQuery(Bytes target, Duration timeout, JobClock clock) {
        Pending<Duration> waiting = world.pending();
        Subscription answers =
                cluster.query("{\"ping\":\"" + target.hex() + "\"}", answer -> waiting.complete(world.elapsed()));
        try {
            return clock.await(waiting, timeout);
        } finally {
            answers.close();
        }
    }

    @Override
    public void close() {
        streams.close();
        questions.close();
    }
}

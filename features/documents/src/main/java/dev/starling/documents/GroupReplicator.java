package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.Snapshot;
import dev.starling.document.Updates;
import dev.starling.document.sync.Digest;
import dev.starling.document.sync.IdRanges;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.identity.Hashes;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.StreamMessage;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Carries a document's updates as messages of an SRP group. The group's caches deliver them to peers that were offline
 * for hours. For older or lost updates, this peer queries one member after another. See docs/protocol/documents.md,
 * section 5.
 */
final class GroupReplicator {
    private static final int UPDATE = 0;
    private static final int REQUEST = 1;
    /** A request in response to a request. It does not trigger another one. */
    private static final int COUNTER_REQUEST = 2;

    private static final int RESPONSE = 3;
    /** A response without deletions. The requester finds those that it lacks with queries. */
    private static final int INSERTIONS = 4;

    private static final int QUERY = 5;
    private static final int ANSWER = 6;
    /** The final byte of a request whose sender understands the three kinds above. Earlier releases ignore it. */
    private static final int SENDS_QUERIES = 1;

    /** The limit of a group message. */
    private static final int PUBLISHED_BYTES_MAX = 1 << 20;

    /** Longer responses are published, because a direct message is lost if any of its datagrams is. */
    private static final int DIRECT_BYTES_MAX = 4 << 10;
    /** The time for which updates are batched, so that typed characters share a message. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(100);

    private static final Duration ANSWER_LIVES = Duration.ofMinutes(2);
    private static final long ASK_NS = 30_000_000_000L;
    /** The interval between requests grows while neither the document changes nor a member appears. */
    private static final Backoff ASK_INTERVALS = Backoff.exponential(ASK_NS, 120 * ASK_NS);
    /** After this many such requests, one without a response is no longer repeated, because members may not have the document. */
    private static final int REPEATED_ROUNDS_MAX = 4;
    /**
     * The minimum interval between published responses in the whole group, since every member receives them. A member
     * that was not served asks again.
     */
    private static final long PUBLISHED_ANSWER_NS = 2_000_000_000L;
    /** The maximum delay of a published response. It is cancelled if another member publishes one first. */
    private static final long RESPONSE_DELAY_MAX_NS = 3_000_000_000L;
    /**
     * The exponent of the delay's distribution. Late moments are more likely by up to e to this power, so that among a
     * thousand members one is clearly first.
     */
    private static final double DELAY_EXPONENT = 7;

    private static final int EVENT_CHARS = 16;

    private record Queued(byte[] update, Runnable published) {}

    /** A value that takes a pass over the document, and the state for which it is valid. */
    private record Memo<T>(Digest digest, T value) {
        static <T> Memo<T> refresh(@Nullable Memo<T> memo, Document document, Function<Document, T> compute) {
            Digest digest = Updates.digest(document);
            return memo != null && memo.digest.equals(digest) ? memo : new Memo<>(digest, compute.apply(document));
        }
    }

    private final OpenDocument document;
    private final PeerGroup group;
    private final ProtocolHost host;
    private final DocumentKeys keys;
    private final RandomGenerator random;
    private final ProblemReporter problems;
    private final String event;
    private final Bytes eventHash;
    /** The task queue. Only its handler accesses the mutable fields below. */
    private final Inbox<Runnable> tasks;

    private final List<Subscription> subscriptions;
    private final RetryTimer unanswered = new RetryTimer(ASK_NS);
    private final RetryTimer gap = new RetryTimer(ASK_NS);
    private boolean answered;
    private long nowNs;
    private long askNs;
    private int quietRounds;
    private List<Bytes> knownMembers = List.of();
    private @Nullable Digest lastDigest;
    private @Nullable Memo<byte[]> snapshotHash;
    private @Nullable Memo<IdRanges> deletedIds;
    /** The running search for missing deletions. Only the answer with the next field's number continues it. */
    private @Nullable RangeQuery query;

    private long queryNumber;
    /** The time at which any member last published a response. */
    private long publishedNs = -ASK_NS;
    /** The state vector for which this peer has scheduled a published response. */
    private byte @Nullable [] scheduledVector;

    /** The updates of the current batch. Guarded by its own monitor. */
    private final List<Queued> batch = new ArrayList<>();

    GroupReplicator(
            OpenDocument document,
            PeerGroup group,
            ProtocolHost host,
            DocumentKeys keys,
            RandomGenerator random,
            ProblemReporter problems) {
        this.problems = problems;
        this.document = document;
        this.group = group;
        this.host = host;
        this.keys = keys;
        this.random = random;
        event = "document " + keys.id().hex().substring(0, EVENT_CHARS);
        eventHash = Bytes.wrap(Hashes.sha256(Bytes.utf8(event).backingArray()));
        tasks = host.inbox("group of " + keys.name(), this::run, task -> 0, ended -> {});
        subscriptions = List.of(
                group.subscribe(event, message -> tasks.put(() -> received(message.payload(), Optional.empty()))),
                group.onUnicast(this::streamed));
    }

    private void streamed(StreamMessage message) {
        if (message.eventHash().equals(eventHash)) {
            tasks.put(() -> received(message.payload(), Optional.of(message.from())));
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (MalformedUpdate wrong) {
            host.incrementCounter("documents-malformed");
        } catch (PeerException notNow) {
            if (notNow.code() == PeerException.Code.TOO_LARGE) {
                problems.report(ProblemReporter.Kind.TOO_LONG_FOR_GROUP);
            } else {
                host.incrementCounter("documents-not-compared");
            }
        }
    }

    /** Queues a local update, and runs {@code published} once the group has taken it. It may be called from any thread. */
    void changed(byte[] update, Runnable published) {
        synchronized (batch) {
            batch.add(new Queued(update, published));
            if (batch.size() > 1) {
                return;
            }
        }
        after(BATCH_DELAY.toNanos(), this::publishBatch);
    }

    private void after(long delayNs, Runnable task) {
        host.eventLoop()
                .execute(() -> host.eventLoop()
                        .timer(() -> tasks.put(task))
                        .at(host.eventLoop().nowNs() + delayNs));
    }

    private void publishBatch() {
        List<Queued> all;
        synchronized (batch) {
            all = List.copyOf(batch);
            batch.clear();
        }
        if (!all.isEmpty()) {
            byte[] merged = Updates.merge(all.stream().map(Queued::update).toList());
            group.publish(PublishOptions.DEFAULT.event(event), sealed(UPDATE, merged));
            all.forEach(queued -> queued.published.run());
        }
    }

    /** Runs the periodic work. It is called every second, from any thread. */
    void tick(long now) {
        tasks.put(() -> {
            nowNs = now;
            publishBatch();
            List<Bytes> members = group.peers();
            Digest digest = document.locked(Updates::digest);
            if (!digest.equals(lastDigest)
                    || (!members.equals(knownMembers)
                            && !Set.copyOf(knownMembers).containsAll(members))) {
                quietRounds = 0;
                askNs = Math.min(askNs, now + ASK_NS);
            }
            lastDigest = digest;
            knownMembers = members;
            boolean again = unanswered.isDue(!answered && !members.isEmpty() && quietRounds < REPEATED_ROUNDS_MAX, now);
            boolean due = gap.isDue(document.locked(Document::hasPendingUpdates), now) || again;
            if (!members.isEmpty() && now >= askNs) {
                askNs = now + ASK_INTERVALS.delayNs(++quietRounds);
                deletedIds = null;
                due = true;
            }
            if (!members.isEmpty() && due) {
                ask(members.get(random.nextInt(members.size())), REQUEST);
            }
        });
    }

    /** Returns the hash by which all releases recognize equal replicas. */
    private byte[] snapshotHash(Document open) {
        Memo<byte[]> memo = Memo.refresh(
                snapshotHash, open, any -> Hashes.sha256(Snapshot.of(open).format1()));
        snapshotHash = memo;
        return memo.value;
    }

    private IdRanges deletedIds(Document open) {
        Memo<IdRanges> memo = Memo.refresh(deletedIds, open, Updates::deletedIds);
        deletedIds = memo;
        return memo.value;
    }

    private void ask(Bytes member, int kind) {
        ByteWriter question = new ByteWriter();
        document.locked(open -> {
            question.block(snapshotHash(open));
            question.block(open.stateVector());
            return true;
        });
        question.u8(SENDS_QUERIES);
        answered = false;
        group.sendUnicast(member, event, sealed(kind, question.toBytes()));
    }

    private void sendQuery(Bytes member, RangeQuery running) {
        ByteWriter out = new ByteWriter();
        out.varUint(++queryNumber);
        running.write(out);
        answered = false;
        group.sendUnicast(member, event, sealed(QUERY, out.toBytes()));
    }

    private void onQuery(Bytes member, ByteReader in) {
        ByteWriter out = new ByteWriter();
        out.varUint(in.varUint());
        RangeQuery.answer(document.locked(this::deletedIds), in, out, DIRECT_BYTES_MAX / 4);
        group.sendUnicast(member, event, sealed(ANSWER, out.toBytes()));
    }

    private void onAnswer(Bytes member, ByteReader in) {
        RangeQuery running = query;
        if (running == null || in.varUint() != queryNumber) {
            return;
        }
        query = null;
        IdRanges missing = running.onAnswer(in);
        if (missing.size() > 0) {
            document.applyDifference(missing.toDeletions());
        }
        answered = running.isDone();
        if (!answered) {
            query = running;
            // Progress postpones the repetition of the request, which would start the search again.
            unanswered.isDue(false, nowNs);
            sendQuery(member, running);
        }
    }

    private void received(Bytes sealed, Optional<Bytes> from) {
        byte[] opened = keys.decrypt(sealed.backingArray()).orElse(null);
        if (opened == null) {
            host.incrementCounter("documents-unreadable");
            return;
        }
        ByteReader in = new ByteReader(opened);
        int kind = in.u8();
        byte[] content = Arrays.copyOfRange(opened, 1, opened.length);
        if (kind == UPDATE || kind == RESPONSE) {
            if (kind == RESPONSE && from.isPresent()) {
                answered = true;
            } else if (kind == RESPONSE) {
                publishedNs = nowNs;
                scheduledVector = null;
            }
            if (content.length > 0) {
                document.applyDifference(content);
            }
        } else if (from.isPresent() && (kind == REQUEST || kind == COUNTER_REQUEST)) {
            answer(from.get(), in.block(), in.block(), in.hasMore() && in.u8() == SENDS_QUERIES, kind == REQUEST);
        } else if (from.isPresent() && kind == INSERTIONS) {
            document.applyDifference(content);
            RangeQuery started = new RangeQuery(document.locked(this::deletedIds));
            query = started;
            sendQuery(from.get(), started);
        } else if (from.isPresent() && kind == QUERY) {
            onQuery(from.get(), in);
        } else if (from.isPresent() && kind == ANSWER) {
            onAnswer(from.get(), in);
        } else {
            host.incrementCounter("documents-unreadable");
        }
    }

    private void answer(Bytes member, byte[] hash, byte[] vector, boolean sendsQueries, boolean asksBack) {
        boolean equal = document.locked(open -> Arrays.equals(snapshotHash(open), hash));
        if (!equal && asksBack) {
            ask(member, COUNTER_REQUEST);
        }
        if (!equal && document.locked(open -> Updates.differenceExceeds(open, vector, PUBLISHED_BYTES_MAX))) {
            problems.report(ProblemReporter.Kind.TOO_LONG_FOR_GROUP);
            return;
        }
        byte[] lacking = equal ? new byte[0] : document.locked(open -> open.encodeDiff(vector));
        if (lacking.length <= DIRECT_BYTES_MAX) {
            group.sendUnicast(member, event, sealed(RESPONSE, lacking));
            return;
        }
        // The deletions are the same for all requesters and mostly known to them, so try a response without them.
        byte[] written = Updates.withoutDeletions(lacking);
        boolean brief = written.length <= DIRECT_BYTES_MAX;
        if (brief && sendsQueries) {
            group.sendUnicast(member, event, sealed(INSERTIONS, written));
            return;
        }
        if (brief) {
            group.sendUnicast(member, event, sealed(RESPONSE, written));
        }
        if (scheduledVector == null && nowNs - publishedNs >= (brief ? ASK_NS : PUBLISHED_ANSWER_NS)) {
            scheduledVector = vector;
            boolean withDeletions = !sendsQueries || lacking.length - written.length <= DIRECT_BYTES_MAX;
            double share = StrictMath.log1p(random.nextDouble() * StrictMath.expm1(DELAY_EXPONENT)) / DELAY_EXPONENT;
            long before = publishedNs;
            after((long) (share * RESPONSE_DELAY_MAX_NS), () -> {
                if (publishedNs == before) {
                    publishScheduledResponse(withDeletions);
                }
            });
        }
    }

    private void publishScheduledResponse(boolean withDeletions) {
        byte[] vector = scheduledVector;
        scheduledVector = null;
        if (vector != null) {
            publishedNs = nowNs;
            byte[] all = document.locked(open -> open.encodeDiff(vector));
            byte[] lacking = withDeletions ? all : Updates.withoutDeletions(all);
            group.publish(PublishOptions.DEFAULT.event(event).ttl(ANSWER_LIVES), sealed(RESPONSE, lacking));
            host.incrementCounter("documents-answers-published");
        }
    }

    private byte[] sealed(int kind, byte[] content) {
        ByteWriter out = new ByteWriter(1 + content.length);
        out.u8(kind);
        out.raw(content);
        return keys.encrypt(out.toBytes(), random);
    }

    /** Publishes the last batch and stops. The peer stays in the group. */
    void close() {
        subscriptions.forEach(Subscription::close);
        tasks.close();
        run(this::publishBatch);
    }
}

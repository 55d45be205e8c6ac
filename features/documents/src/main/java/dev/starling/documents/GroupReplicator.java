package dev.starling.documents;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.sync.StagedUpdate;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.StreamMessage;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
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
    /** A response without deletions. The requester finds those that it lacks with queries, and then applies both. */
    private static final int INSERTIONS = 4;

    private static final int QUERY = 5;
    private static final int ANSWER = 6;

    /** The number of states whose deletions can be queried at one time. */
    private static final int OFFERS_MAX = 8;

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

    /** A response that waits for its deletions, which the responder finds by their fingerprint. */
    private record Search(StagedUpdate staged, long fingerprint, RangeQuery query) {}

    /** A value that takes a pass over the document, and the state for which it is valid. */
    private record Memo<T>(Digest digest, T value) {
        static <T> Memo<T> refresh(@Nullable Memo<T> memo, Document document, Function<Document, T> compute) {
            Digest digest = CRDT.digest(document);
            return memo != null && memo.digest.equals(digest) ? memo : new Memo<>(digest, compute.apply(document));
        }
    }

    private final TopicDocument document;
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
    private @Nullable Search search;

    private long queryNumber;
    /** The time at which any member last published a response. */
    private long publishedNs = -ASK_NS;
    /** The state vector for which this peer has scheduled a published response. */
    private byte @Nullable [] scheduledVector;

    /** The deletions that belong to recent responses, by their fingerprint. */
    private final SequencedMap<Long, IdRanges> offers = new LinkedHashMap<>();

    private long offeredNs;
    private final GroupOutbox outbox;

    GroupReplicator(
            TopicDocument document,
            PeerGroup group,
            ProtocolHost host,
            DocumentKeys keys,
            RandomGenerator random,
            ProblemReporter problems,
            int index) {
        this.problems = problems;
        this.document = document;
        this.group = group;
        this.host = host;
        this.keys = keys;
        this.random = random;
        event = "document " + keys.id().hex().substring(0, EVENT_CHARS);
        eventHash = Bytes.wrap(Hashes.sha256(Bytes.utf8(event).backingArray()));
        PublishOptions options = PublishOptions.DEFAULT.event(event);
        outbox = new GroupOutbox(
                document, host, keys, index, batch -> group.publish(options, sealed(UPDATE, batch)), problems);
        tasks = host.inbox("group of " + keys.name(), this::run, task -> 0, ended -> {});
        // A published message counts as read when its handler returns, so it must not wait in a queue that may drop it.
        subscriptions = List.of(
                group.subscribe(event, message -> run(() -> received(message.payload(), Optional.empty()))),
                group.onUnicast(this::streamed));
        // Replicas compare their states, which repairs a lost update. Only a full queue closes the subscription.
        subscriptions.getFirst().onFailure(lost -> {
            if (lost.code() == PeerException.Code.BUSY) {
                throw lost;
            }
        });
    }

    private void streamed(StreamMessage message) {
        if (message.eventHash().equals(eventHash)) {
            tasks.put(() -> received(message.payload(), Optional.of(message.from())));
        }
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (DocumentFull full) {
            problems.report(ProblemReporter.Kind.FULL);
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

    /** Queues the update of the {@link EditBacklog}'s edit with this number. The caller holds the document's lock. */
    void changed(byte[] update, long edit) {
        if (outbox.add(update, edit)) {
            after(BATCH_DELAY.toNanos(), outbox::flush);
        }
    }

    /** Passes the updates that no other peer holds to the store. It may be called from any thread. */
    void saveOutbox() {
        outbox.save();
    }

    /** Returns the memory in bytes of the updates that no other peer holds. It may be called from any thread. */
    long outboxBytes() {
        return outbox.memoryBytes();
    }

    private void after(long delayNs, Runnable task) {
        host.eventLoop()
                .execute(() -> host.eventLoop()
                        .timer(() -> tasks.put(task))
                        .at(host.eventLoop().nowNs() + delayNs));
    }

    /** Runs the periodic work. It is called every second, from any thread. */
    void tick(long now) {
        tasks.put(() -> {
            nowNs = now;
            outbox.tick();
            if (now - offeredNs > ASK_NS) {
                offers.clear();
            }
            List<Bytes> members = group.peers();
            Digest digest = document.locked(CRDT::digest);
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
        Memo<byte[]> memo = Memo.refresh(snapshotHash, open, any -> Hashes.sha256(CRDT.snapshot(open)));
        snapshotHash = memo;
        return memo.value;
    }

    private IdRanges deletedIds(Document open) {
        Memo<IdRanges> memo = Memo.refresh(deletedIds, open, CRDT::deletedIds);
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
        answered = false;
        group.sendUnicast(member, event, sealed(kind, question.toBytes()));
    }

    private void onInsertions(Bytes member, long fingerprint, byte[] insertions) {
        Search started = document.locked(open -> {
            StagedUpdate staged = CRDT.stage(open);
            staged.add(insertions);
            return new Search(staged, fingerprint, new RangeQuery(deletedIds(open)));
        });
        sendQuery(member, started);
    }

    private void sendQuery(Bytes member, Search running) {
        search = running;
        ByteWriter out = new ByteWriter();
        out.varUint(++queryNumber);
        SyncChannel.writeLong(out, running.fingerprint);
        running.query.write(out);
        answered = false;
        group.sendUnicast(member, event, sealed(QUERY, out.toBytes()));
    }

    private void onQuery(Bytes member, ByteReader in) {
        ByteWriter out = new ByteWriter();
        out.varUint(in.varUint());
        IdRanges offered = offers.get(SyncChannel.readLong(in));
        // Without an answer, the member starts again.
        if (offered != null) {
            offeredNs = nowNs;
            RangeQuery.answer(offered, in, out, DIRECT_BYTES_MAX / 4);
            group.sendUnicast(member, event, sealed(ANSWER, out.toBytes()));
        }
    }

    private void onAnswer(Bytes member, ByteReader in) {
        Search running = search;
        if (running == null || in.varUint() != queryNumber) {
            return;
        }
        search = null;
        byte[] deletions = running.query.onAnswer(in).toDeletions();
        document.locked(any -> {
            running.staged.add(deletions);
            return true;
        });
        answered = running.query.isDone();
        if (answered) {
            document.applyDifference(running.staged);
        } else {
            // Progress postpones the repetition of the request, which would start the search again.
            unanswered.isDue(false, nowNs);
            sendQuery(member, running);
        }
    }

    /** Handles a unicast as a task, and a published message on the thread of its subscription. */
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
                tasks.put(() -> {
                    publishedNs = nowNs;
                    scheduledVector = null;
                });
            }
            if (content.length > 0) {
                document.applyDifference(content);
            }
        } else if (from.isPresent() && (kind == REQUEST || kind == COUNTER_REQUEST)) {
            answer(from.get(), in.block(), in.block(), kind == REQUEST);
        } else if (from.isPresent() && kind == INSERTIONS) {
            onInsertions(from.get(), SyncChannel.readLong(in), in.block());
        } else if (from.isPresent() && kind == QUERY) {
            onQuery(from.get(), in);
        } else if (from.isPresent() && kind == ANSWER) {
            onAnswer(from.get(), in);
        } else {
            host.incrementCounter("documents-unreadable");
        }
    }

    private void answer(Bytes member, byte[] hash, byte[] vector, boolean asksBack) {
        boolean equal = document.locked(open -> Arrays.equals(snapshotHash(open), hash));
        if (!equal && asksBack) {
            ask(member, COUNTER_REQUEST);
        }
        if (!equal && document.locked(open -> CRDT.differenceExceeds(open, vector, PUBLISHED_BYTES_MAX))) {
            problems.report(ProblemReporter.Kind.TOO_LONG_FOR_GROUP);
            return;
        }
        byte[] direct = equal
                ? sealed(RESPONSE, new byte[0])
                : document.locked(open -> directResponse(open, vector)).orElse(null);
        if (direct != null) {
            group.sendUnicast(member, event, direct);
        } else if (scheduledVector == null && nowNs - publishedNs >= PUBLISHED_ANSWER_NS) {
            scheduledVector = vector;
            double share = StrictMath.log1p(random.nextDouble() * StrictMath.expm1(DELAY_EXPONENT)) / DELAY_EXPONENT;
            long before = publishedNs;
            after((long) (share * RESPONSE_DELAY_MAX_NS), () -> {
                if (publishedNs == before) {
                    publishScheduledResponse();
                }
            });
        }
    }

    /** Returns a response that fits into a direct message, if there is one. */
    private Optional<byte[]> directResponse(Document open, byte[] vector) {
        byte[] lacking = CRDT.integratedDifference(open, vector);
        if (lacking.length <= DIRECT_BYTES_MAX) {
            return Optional.of(sealed(RESPONSE, lacking));
        }
        // The deletions are the same for all requesters and mostly known to them, so try a response without them.
        byte[] written = CRDT.withoutDeletions(lacking);
        if (written.length > DIRECT_BYTES_MAX) {
            return Optional.empty();
        }
        long fingerprint = CRDT.digest(open).deleted();
        offers.putLast(fingerprint, deletedIds(open));
        offeredNs = nowNs;
        if (offers.size() > OFFERS_MAX) {
            offers.pollFirstEntry();
        }
        ByteWriter out = new ByteWriter();
        SyncChannel.writeLong(out, fingerprint);
        out.block(written);
        return Optional.of(sealed(INSERTIONS, out.toBytes()));
    }

    private void publishScheduledResponse() {
        byte[] vector = scheduledVector;
        scheduledVector = null;
        if (vector != null) {
            publishedNs = nowNs;
            byte[] lacking = document.locked(open -> CRDT.integratedDifference(open, vector));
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
        run(outbox::close);
    }
}

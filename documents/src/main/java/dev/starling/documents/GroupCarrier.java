package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.Snapshot;
import dev.starling.document.Updates;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.MalformedUpdate;
import dev.starling.identity.Hashes;
import dev.starling.peer.Cluster;
import dev.starling.peer.PeerException;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.StreamMessage;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.Inbox;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Carries a document's updates as messages of an SRP group. The group's caches deliver them to peers that were offline
 * for hours. For older or lost updates, this peer queries one member after another. See docs/protocol/documents.md,
 * section 5.
 */
final class GroupCarrier {
    private static final int UPDATE = 0;
    private static final int QUESTION = 1;
    /** A request in response to a request. It does not trigger another one. */
    private static final int LAST_QUESTION = 2;

    private static final int ANSWER = 3;

    /** Longer responses are published, because a direct message is lost if any of its datagrams is. */
    private static final int DIRECT_BYTES_MAX = 4 << 10;
    /** The time for which updates are batched, so that typed characters share a message. */
    private static final Duration GATHER = Duration.ofMillis(100);

    private static final Duration ANSWER_LIVES = Duration.ofMinutes(2);
    private static final long ASK_NS = 30_000_000_000L;
    /**
     * The minimum interval between published responses in the whole group, since every member receives them. A member
     * that was not served asks again.
     */
    private static final long PUBLISHED_ANSWER_NS = 2_000_000_000L;
    /** The maximum delay of a published response. It is cancelled if another member publishes one first. */
    private static final long TURN_NS = 3_000_000_000L;
    /**
     * The exponent of the delay's distribution. Late moments are more likely by up to e to this power, so that among a
     * thousand members one is clearly first.
     */
    private static final double TURN_STEEPNESS = 7;

    private static final int EVENT_CHARS = 16;

    private final OpenDocument document;
    private final Cluster group;
    private final ProtocolHost host;
    private final Room room;
    private final RandomGenerator random;
    private final Troubles troubles;
    private final String event;
    private final Bytes eventHash;
    /** The task queue. Only its handler accesses the mutable fields below. */
    private final Inbox<Runnable> tasks;

    private final List<Subscription> subscriptions;
    private final Retry unanswered = new Retry(ASK_NS);
    private final Retry gap = new Retry(ASK_NS);
    private boolean answered;
    private long nowNs;
    private long askNs;
    /** The time at which any member last published a response. */
    private long publishedNs = -ASK_NS;
    /** The state vector for which this peer has scheduled a published response. */
    private byte @Nullable [] owed;

    /** The updates of the current batch. Guarded by its own monitor. */
    private final List<byte[]> gathered = new ArrayList<>();

    GroupCarrier(
            OpenDocument document,
            Cluster group,
            ProtocolHost host,
            Room room,
            RandomGenerator random,
            Troubles troubles) {
        this.troubles = troubles;
        this.document = document;
        this.group = group;
        this.host = host;
        this.room = room;
        this.random = random;
        event = "document " + room.id().hex().substring(0, EVENT_CHARS);
        eventHash = Bytes.wrap(Hashes.sha256(Bytes.utf8(event).shared()));
        tasks = host.inbox("group of " + room.name(), this::run, task -> 0, ended -> {});
        subscriptions = List.of(
                group.subscribe(event, message -> tasks.put(() -> received(message.payload(), Optional.empty()))),
                group.onStream(this::streamed));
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
            host.count("documents-malformed");
        } catch (PeerException notNow) {
            if (notNow.code() == PeerException.Code.TOO_LARGE) {
                troubles.tell(Troubles.Kind.TOO_LONG_FOR_GROUP);
            } else {
                host.count("documents-not-compared");
            }
        }
    }

    /** Queues a local update. It may be called from any thread. */
    void changed(byte[] update) {
        synchronized (gathered) {
            gathered.add(update);
            if (gathered.size() > 1) {
                return;
            }
        }
        after(GATHER.toNanos(), this::publishGathered);
    }

    private void after(long delayNs, Runnable task) {
        host.home()
                .execute(() ->
                        host.home().timer(() -> tasks.put(task)).at(host.home().nowNs() + delayNs));
    }

    private void publishGathered() {
        List<byte[]> all;
        synchronized (gathered) {
            all = List.copyOf(gathered);
            gathered.clear();
        }
        if (!all.isEmpty()) {
            group.publish(PublishOptions.DEFAULT.event(event), sealed(UPDATE, Updates.merge(all)));
        }
    }

    /** Runs the periodic work. It is called every second, from any thread. */
    void time(long now) {
        tasks.put(() -> {
            nowNs = now;
            publishGathered();
            List<Bytes> members = group.peers();
            boolean again = unanswered.isDue(!answered && !members.isEmpty(), now);
            boolean due = gap.isDue(document.locked(Document::isWaiting), now) || again;
            if (!members.isEmpty() && (due || now >= askNs)) {
                askNs = now + ASK_NS;
                ask(members.get(random.nextInt(members.size())), QUESTION);
            }
        });
    }

    /** Returns a digest that is equal for replicas with the same content, including deletions. */
    private static byte[] mark(Document of) {
        return Hashes.sha256(Snapshot.of(of).format1());
    }

    private void ask(Bytes member, int kind) {
        ByteWriter question = new ByteWriter();
        document.locked(open -> {
            question.block(mark(open));
            question.block(open.stateVector());
            return true;
        });
        answered = false;
        group.stream(member, event, sealed(kind, question.toBytes()));
    }

    private void received(Bytes sealed, Optional<Bytes> from) {
        byte[] opened = room.opened(sealed.shared()).orElse(null);
        if (opened == null) {
            host.count("documents-unreadable");
            return;
        }
        ByteReader in = new ByteReader(opened);
        int kind = in.u8();
        byte[] content = Arrays.copyOfRange(opened, 1, opened.length);
        if (kind == UPDATE || kind == ANSWER) {
            if (kind == ANSWER && from.isPresent()) {
                answered = true;
            } else if (kind == ANSWER) {
                publishedNs = nowNs;
                owed = null;
            }
            if (content.length > 0) {
                document.took(content);
            }
        } else if (from.isPresent() && (kind == QUESTION || kind == LAST_QUESTION)) {
            answer(from.get(), in.block(), in.block(), kind == QUESTION);
        } else {
            host.count("documents-unreadable");
        }
    }

    private void answer(Bytes member, byte[] mark, byte[] vector, boolean asksBack) {
        byte[] lacking =
                document.locked(open -> Arrays.equals(mark(open), mark) ? new byte[0] : open.difference(vector));
        if (lacking.length > 0 && asksBack) {
            ask(member, LAST_QUESTION);
        }
        if (lacking.length <= DIRECT_BYTES_MAX) {
            group.stream(member, event, sealed(ANSWER, lacking));
            return;
        }
        // The deletions are the same for all requesters and mostly known to them, so try a response without them.
        byte[] written = Updates.withoutDeletions(lacking);
        boolean brief = written.length <= DIRECT_BYTES_MAX;
        if (brief) {
            group.stream(member, event, sealed(ANSWER, written));
        }
        if (owed == null && nowNs - publishedNs >= (brief ? ASK_NS : PUBLISHED_ANSWER_NS)) {
            owed = vector;
            double share = StrictMath.log1p(random.nextDouble() * StrictMath.expm1(TURN_STEEPNESS)) / TURN_STEEPNESS;
            long before = publishedNs;
            after((long) (share * TURN_NS), () -> {
                if (publishedNs == before) {
                    publishOwed();
                }
            });
        }
    }

    private void publishOwed() {
        byte[] vector = owed;
        owed = null;
        if (vector != null) {
            publishedNs = nowNs;
            byte[] lacking = document.locked(open -> open.difference(vector));
            group.publish(PublishOptions.DEFAULT.event(event).ttl(ANSWER_LIVES), sealed(ANSWER, lacking));
            host.count("documents-answers-published");
        }
    }

    private byte[] sealed(int kind, byte[] content) {
        ByteWriter out = new ByteWriter(1 + content.length);
        out.u8(kind);
        out.raw(content);
        return room.sealed(out.toBytes(), random);
    }

    /** Publishes the last batch and stops. The peer stays in the group. */
    void close() {
        subscriptions.forEach(Subscription::close);
        tasks.close();
        run(this::publishGathered);
    }
}

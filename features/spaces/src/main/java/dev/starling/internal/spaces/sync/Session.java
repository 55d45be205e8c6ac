package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.feeds.Segment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The exchange with one neighbour. Its driver passes each message to {@link #receive}, and calls {@link #poll} whenever the stream has room.
 * The content of a message is chosen only then, so nothing is queued for a device that is removed meanwhile.
 */
public final class Session {
    /** The limit for a message from a member. */
    public static final int MESSAGE_BYTES_MAX = Segment.BYTES_MAX + 1024;

    private static final int RANGES = 0;
    private static final int UNKNOWN = 1;
    private static final int INTRODUCTION = 2;
    private static final int REFUSED = 3;
    private static final int ACTS = 4;
    private static final int SEGMENT = 5;
    private static final int MARK = 6;
    private static final int STORED = 7;
    private static final int SIGNAL = 8;
    private static final int QUESTION = 9;
    private static final int HOLDERS = 10;

    /** Further signals for a slow neighbour are dropped, because their senders repeat them. */
    private static final int SIGNALS_MAX = 64;

    private static final List<Refusal> REFUSALS = List.of(Refusal.values());

    /** A neighbour's mark, which can be confirmed once this version of the replica is durable. */
    private record Mark(long number, long version) {}

    private final Replica replica;
    private final Bytes device;
    private final boolean calling;
    final Outbox outbox;
    private Comparison comparison;
    private final Deque<Bytes> urgent = new ArrayDeque<>();
    private final Deque<Bytes> signals = new ArrayDeque<>();

    /** Whether the server takes the caller for a member. */
    private boolean admitted;

    private boolean introduced;
    /** Whether this replica lacks the acts by which it could tell a member, because it is joining. */
    private boolean trusting;

    /** Whether the neighbour has brought its own removal. It can still deliver its commits and get one confirmation, but nothing else. */
    private boolean leaving;

    private boolean ended;
    private boolean full;
    /** Whether the neighbour has sent commits whose predecessors this replica lacks, such as after it has discarded a snapshot. */
    private boolean gap;

    private @Nullable Refusal refusal;

    private long sentMark;
    private long confirmedMark;
    private long storedMark;
    private @Nullable Mark dueMark;
    private @Nullable Mark latestMark;

    private long askedMark;
    private long answeredVersion;
    /** The holders that the neighbour has been told of since its last question. */
    private final Set<Bytes> toldHolders = new HashSet<>();

    Session(Replica replica, Bytes device, boolean calling) {
        this.replica = replica;
        this.device = device;
        this.calling = calling;
        outbox = new Outbox(replica.log());
        comparison = newComparison();
        trusting = calling && replica.isJoining();
        admitted = !calling && replica.isMember(device);
    }

    private Comparison newComparison() {
        return new Comparison(replica.items(), this::offer, calling);
    }

    private void offer(Bytes id, Position theirs) {
        replica.log().find(id).ifPresent(outbox::offer);
        replica.feeds().find(id).ifPresent(feed -> outbox.offer(feed, theirs));
    }

    /** Returns the neighbour's public key. */
    public Bytes device() {
        return device;
    }

    /** Returns whether this side has begun the session. */
    public boolean isCalling() {
        return calling;
    }

    /** Returns whether both sides take each other for members. */
    public boolean isEstablished() {
        return admitted && !ended && !leaving;
    }

    /** Returns whether the driver can close the stream. */
    public boolean isFinished() {
        return ended && urgent.isEmpty();
    }

    /** Returns whether this replica has refused an item for its quota. */
    public boolean isFull() {
        return full;
    }

    /** Returns the reason that the neighbour has given for ending the session. */
    public Optional<Refusal> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Returns the latest {@linkplain Replica#mark mark} at which both replicas had exchanged everything. */
    public long confirmedMark() {
        return confirmedMark;
    }

    /** Like {@link #confirmedMark}, but 0 if the neighbour has no disk. */
    public long storedMark() {
        return storedMark;
    }

    /** Ends the session without a message, because its stream has ended. */
    public void close() {
        ended = true;
        urgent.clear();
        replica.forget(this);
    }

    /** Handles a message. It does not throw for invalid input. */
    public void receive(Bytes message, long epochMs) {
        if (ended) {
            return;
        }
        try {
            ByteReader in = new ByteReader(message.backingArray());
            in.allow(Segment.BYTES_MAX);
            int kind = in.u8();
            if (kind == REFUSED) {
                onRefused(Wire.oneOf(in, REFUSALS), readList(in));
            } else if (admitted || (calling && kind == RANGES)) {
                admitted = true;
                receiveFromMember(kind, in);
            } else {
                receiveBeforeAdmission(kind, in, epochMs);
            }
        } catch (Replica.Full noRoom) {
            full = true;
            refuse(Refusal.FULL);
        } catch (IllegalArgumentException malformed) {
            replica.countDropped();
            refuse(Refusal.MALFORMED);
        }
    }

    private void receiveBeforeAdmission(int kind, ByteReader in, long epochMs) {
        if (calling) {
            Wire.require(kind == UNKNOWN && !introduced, "a message is out of turn");
            introduced = true;
            urgent.add(message(INTRODUCTION, out -> Wire.writeAll(out, replica.introduction())));
            comparison = newComparison();
        } else if (kind == RANGES && !introduced) {
            introduced = true;
            urgent.add(message(UNKNOWN, out -> {}));
        } else {
            Wire.require(kind == INTRODUCTION && introduced, "a message is out of turn");
            replica.admit(device, readList(in), epochMs).ifPresentOrElse(this::refuse, () -> admitted = true);
        }
    }

    private void receiveFromMember(int kind, ByteReader in) {
        if (full && (kind == SEGMENT || kind == MARK || kind == QUESTION)) {
            refuse(Refusal.FULL);
            return;
        }
        switch (kind) {
            case RANGES -> comparison.read(in);
            case ACTS -> {
                // A revocation may follow the acts that do not fit, so the session goes on until the last act.
                full |= !leaving && !replica.receive(readList(in), this);
            }
            case SEGMENT -> replica.receive(Segment.read(in), this);
            case SIGNAL -> replica.receive(Signal.decode(Wire.bytes(in)), this);
            case QUESTION -> {
                // The holders of the last question may never meet this replica again.
                if (urgent.isEmpty()) {
                    answer().ifPresent(urgent::add);
                }
                replica.hearsay().onQuestion(device, readQuestion(in));
                toldHolders.clear();
            }
            case HOLDERS -> replica.hearsay().onAnswer(readQuestion(in), readList(in));
            case MARK -> {
                replica.applyDueCompactions();
                latestMark = new Mark(in.varUint(), replica.version());
                dueMark = dueMark == null ? latestMark : dueMark;
                trusting = false;
                endUnlessMember(/* byItself= */ false);
            }
            case STORED -> {
                confirmedMark = Math.min(in.varUint(), sentMark);
                storedMark = in.u8() == 1 ? confirmedMark : 0;
                replica.hearsay().onStored(device, storedMark);
            }
            default -> throw new IllegalArgumentException("a message is of an unknown kind");
        }
    }

    private void onRefused(Refusal reason, List<Bytes> proof) {
        ended = true;
        urgent.clear();
        refusal = reason;
        if (replica.isMember(device)) {
            replica.receive(proof, this);
        }
    }

    private static List<Bytes> readList(ByteReader in) {
        return Wire.list(in, () -> {
            in.weigh(Wire.ID_BYTES);
            return Wire.bytes(in);
        });
    }

    void onGap() {
        gap = true;
    }

    void offer(Signal signal) {
        if (isEstablished() && signals.size() < SIGNALS_MAX) {
            signals.add(signal.encoded());
        }
    }

    /**
     * Called after each change of the member list.
     *
     * @param byItself whether the neighbour has sent that change
     */
    void endUnlessMember(boolean byItself) {
        if ((admitted || calling) && !trusting && !ended && !leaving && !replica.isMember(device)) {
            leaving = byItself && admitted;
            dueMark = null;
            latestMark = null;
            if (!leaving) {
                refuse(Refusal.REMOVED);
            }
        }
    }

    void refuse(Refusal reason) {
        if (ended) {
            return;
        }
        ended = true;
        List<Bytes> proof = reason == Refusal.REMOVED ? replica.proofOfRemoval(device) : List.of();
        urgent.clear();
        urgent.add(message(REFUSED, out -> {
            out.u8(REFUSALS.indexOf(reason));
            Wire.writeAll(out, proof);
        }));
    }

    /** Returns the next message to send, or empty if there is none until the replica changes or a message arrives. */
    public Optional<Bytes> poll() {
        if (!urgent.isEmpty() || ended) {
            return Optional.ofNullable(urgent.poll());
        }
        if (leaving) {
            return pollFarewell();
        }
        if (!comparison.isDone()) {
            return comparison.isOwnTurn() ? Optional.of(message(RANGES, comparison::write)) : Optional.empty();
        }
        List<Bytes> acts = outbox.nextActs();
        if (!acts.isEmpty()) {
            return Optional.of(message(ACTS, out -> Wire.writeAll(out, acts)));
        }
        if (!signals.isEmpty()) {
            return Optional.of(message(SIGNAL, out -> Wire.write(out, signals.remove())));
        }
        return outbox.nextSegment()
                .map(segment -> message(SEGMENT, segment::write))
                .or(this::pollMarks);
    }

    private Optional<Bytes> pollFarewell() {
        Optional<Bytes> confirmation = pollConfirmation();
        if (confirmation.isPresent()) {
            refuse(Refusal.REMOVED);
        }
        return confirmation;
    }

    private Optional<Bytes> pollMarks() {
        if (gap) {
            // The neighbour has all of this side's items now, and must get no confirmation.
            refuse(Refusal.RESET);
            return Optional.ofNullable(urgent.poll());
        }
        if (sentMark < replica.mark()) {
            sentMark = replica.mark();
            return Optional.of(message(MARK, out -> out.varUint(sentMark)));
        }
        return pollConfirmation().or(this::pollHearsay);
    }

    private Optional<Bytes> pollHearsay() {
        Hearsay hearsay = replica.hearsay();
        Hearsay.Question own = hearsay.question();
        if (askedMark < own.mark()) {
            askedMark = own.mark();
            return Optional.of(message(QUESTION, out -> write(out, own)));
        }
        if (answeredVersion == hearsay.version()) {
            return Optional.empty();
        }
        answeredVersion = hearsay.version();
        return answer();
    }

    private Optional<Bytes> answer() {
        Hearsay hearsay = replica.hearsay();
        List<Bytes> holders =
                hearsay.answerFor(device).stream().filter(toldHolders::add).toList();
        return hearsay.questionOf(device)
                .filter(theirs -> !holders.isEmpty())
                .map(theirs -> message(HOLDERS, out -> {
                    write(out, theirs);
                    Wire.writeAll(out, holders);
                }));
    }

    private static void write(ByteWriter out, Hearsay.Question question) {
        out.varUint(question.run());
        out.varUint(question.mark());
    }

    private static Hearsay.Question readQuestion(ByteReader in) {
        return new Hearsay.Question(in.varUint(), in.varUint());
    }

    private Optional<Bytes> pollConfirmation() {
        Mark due = latestMark != null && replica.isDurable(latestMark.version()) ? latestMark : dueMark;
        if (due == null || !replica.isDurable(due.version())) {
            return Optional.empty();
        }
        latestMark = due.equals(latestMark) ? null : latestMark;
        dueMark = latestMark;
        return Optional.of(message(STORED, out -> {
            out.varUint(due.number());
            out.u8(replica.hasDisk() ? 1 : 0);
        }));
    }

    /** Returns the message with which a peer refuses a space that it does not have. */
    public static Bytes unknownSpace() {
        return message(REFUSED, out -> {
            out.u8(REFUSALS.indexOf(Refusal.UNKNOWN));
            Wire.writeAll(out, List.of());
        });
    }

    private static Bytes message(int kind, Consumer<ByteWriter> content) {
        return Wire.encode(out -> {
            out.u8(kind);
            content.accept(out);
        });
    }
}

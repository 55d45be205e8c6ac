package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.programs.work.WorkMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Encodes frames as protobuf messages with a single field, whose number is the frame type (docs/protocol/work.md). */
final class WorkCodec {
    /** The size limit of an input, a result or a program. */
    static final int CONTENT_MAX = 16 << 20;

    static final int FRAME_MAX = CONTENT_MAX + (64 << 10);

    private static final int TEXT_MAX = 8 << 10;
    private static final int EDITION_MAX = 400;
    private static final int HELD_MAX = 8192;
    private static final int DIGEST_BYTES = 32;

    private static final int HERE = 1;
    private static final int RESULT = 2;
    private static final int RETURN = 3;
    private static final int WANT = 4;
    private static final int BEGIN = 16;
    private static final int PROGRAM = 17;
    private static final int LEASE = 18;
    private static final int DROP = 19;
    private static final int THANKS = 20;

    private WorkCodec() {}

    static byte[] encode(WorkFrame frame) {
        ProtoWriter out = new ProtoWriter();
        return switch (frame) {
            case WorkFrame.Begin f ->
                frame(
                        BEGIN,
                        out.text(1, f.name())
                                .bytes(2, f.program())
                                .varint(3, f.units())
                                .varint(4, f.limits().fuel())
                                .varint(5, f.limits().memoryBytes())
                                .varint(6, f.limits().outputBytes())
                                .text(7, f.edition()));
            case WorkFrame.ProgramRequest f -> frame(WANT, out);
            case WorkFrame.Program f -> frame(PROGRAM, out.bytes(1, f.bytes()));
            case WorkFrame.Lease f -> frame(LEASE, out.varint(1, f.unit()).bytes(2, f.input()));
            case WorkFrame.Result f ->
                frame(
                        RESULT,
                        out.varint(1, f.unit())
                                .varint(2, f.outcome().kind().ordinal())
                                .varint(3, Integer.toUnsignedLong(f.outcome().code()))
                                .varint(4, f.outcome().fuel())
                                .bytes(5, f.outcome().output())
                                .text(6, shortened(f.outcome().message())));
            case WorkFrame.Control f -> encode(f.message(), out);
        };
    }

    private static String shortened(String stderr) {
        // A failing program gives its reason at the end.
        return stderr.length() <= TEXT_MAX / 4 ? stderr : stderr.substring(stderr.length() - TEXT_MAX / 4);
    }

    private static byte[] encode(WorkMessage message, ProtoWriter out) {
        return switch (message) {
            case WorkMessage.Here m -> {
                out.varint(1, m.room());
                m.held().forEach(unit -> out.varint(2, unit));
                yield frame(HERE, out);
            }
            case WorkMessage.Return m ->
                frame(RETURN, out.varint(1, m.unit()).varint(2, m.why().ordinal()));
            case WorkMessage.Drop m -> frame(DROP, out.varint(1, m.unit()));
            case WorkMessage.Thanks m -> frame(THANKS, out.varint(1, m.unit()).varint(2, m.credit()));
            case WorkMessage.Lease m ->
                throw new IllegalArgumentException("a lease must be encoded together with its input");
            case WorkMessage.Result m -> throw new IllegalArgumentException("a result is sent without this encoding");
        };
    }

    private static byte[] frame(int type, ProtoWriter content) {
        return new ProtoWriter().message(type, content).toArray();
    }

    /**
     * Decodes a frame.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static WorkFrame decode(byte[] frame) {
        ProtoReader in = ProtoReader.of(frame);
        if (!in.next()) {
            throw new IllegalArgumentException("a job protocol message has no type");
        }
        Content c = new Content(in.message(), in.field());
        return switch (in.field()) {
            case BEGIN -> c.begin();
            case WANT -> new WorkFrame.ProgramRequest();
            case PROGRAM -> new WorkFrame.Program(c.first);
            case LEASE -> new WorkFrame.Lease(c.small(0), c.second);
            case RESULT -> c.came();
            case HERE -> new WorkFrame.Control(new WorkMessage.Here(c.small(0), c.held));
            case RETURN ->
                new WorkFrame.Control(new WorkMessage.Return(c.small(0), one(WorkMessage.Why.values(), c.small(1))));
            case DROP -> new WorkFrame.Control(new WorkMessage.Drop(c.small(0)));
            case THANKS -> new WorkFrame.Control(new WorkMessage.Thanks(c.small(0), c.numbers[1]));
            default -> throw new IllegalArgumentException("a job protocol message has the unknown type " + in.field());
        };
    }

    private static <T> T one(T[] all, int ordinal) {
        if (ordinal >= all.length) {
            throw new IllegalArgumentException("a job protocol message has the unknown enum value " + ordinal);
        }
        return all[ordinal];
    }

    /** The decoded fields of any frame type. */
    private static final class Content {
        final long[] numbers = new long[6];
        final List<Integer> held = new ArrayList<>();
        Bytes first = Bytes.EMPTY;
        Bytes second = Bytes.EMPTY;
        Bytes fifth = Bytes.EMPTY;
        String text = "";
        String edition = "";

        Content(ProtoReader in, int type) {
            while (in.next()) {
                int field = in.field();
                switch (type << 8 | field) {
                    case BEGIN << 8 | 1, RESULT << 8 | 6 -> text = in.text(TEXT_MAX);
                    case BEGIN << 8 | 7 -> edition = in.text(EDITION_MAX);
                    case BEGIN << 8 | 2 -> second = in.bytes(DIGEST_BYTES);
                    case PROGRAM << 8 | 1 -> first = in.bytes(CONTENT_MAX);
                    case LEASE << 8 | 2 -> second = in.bytes(CONTENT_MAX);
                    case RESULT << 8 | 5 -> fifth = in.bytes(CONTENT_MAX);
                    case HERE << 8 | 2 -> {
                        if (held.size() == HELD_MAX) {
                            throw new IllegalArgumentException(
                                    "a job protocol message lists more than " + HELD_MAX + " work units");
                        }
                        held.add(small(in.varint()));
                    }
                    default -> {
                        if (field <= numbers.length && type != PROGRAM && type != WANT) {
                            numbers[field - 1] = in.varint();
                        } else {
                            in.skip();
                        }
                    }
                }
            }
        }

        int small(int index) {
            return small(numbers[index]);
        }

        private static int small(long number) {
            if (number < 0 || number > Integer.MAX_VALUE) {
                throw new IllegalArgumentException(number + " is out of range in a job protocol message");
            }
            return (int) number;
        }

        /** Builds a Begin frame. The volunteer applies its own time limit. */
        WorkFrame begin() {
            if (second.length() != DIGEST_BYTES) {
                throw new IllegalArgumentException(
                        "a program's digest has the invalid length of " + second.length() + " bytes");
            }
            return new WorkFrame.Begin(
                    text, second, small(2), new Limits(numbers[3], numbers[4], small(5), Duration.ofDays(1)), edition);
        }

        WorkFrame came() {
            return new WorkFrame.Result(
                    small(0),
                    new Outcome(
                            one(Outcome.Kind.values(), small(1)), (int) numbers[2], numbers[3], fifth.toArray(), text));
        }
    }
}

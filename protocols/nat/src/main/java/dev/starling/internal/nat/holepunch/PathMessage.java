package dev.starling.internal.nat.holepunch;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import dev.starling.internal.nat.traversal.NatProfile;
import java.util.Optional;

/**
 * A message that the two sides of a traversal attempt exchange over the relay.
 *
 * <pre>
 *   {1 kind (1 NAT info, 2 selection, 3 no UDP, 4 padding), 2 tag fixed64, 3 address bytes, 4 port, 5 mapping,
 *    6 allocation, 7 low, 8 high, 9 step + 16, 10 last port, 11 socket, 12 ambiguous, 13 sender's socket, 14 padding}
 * </pre>
 *
 * <p>The size of each message raises the receiver's amplification limit; see {@link AmplificationLimit}.
 */
sealed interface PathMessage {
    /** The maximum size of a message, in bytes. */
    int BYTES_MAX = 2_304;

    /**
     * The padding in the first message. It covers the probes until further padding arrives through a relay with 100 ms
     * of delay.
     */
    int INITIAL_PADDING_BYTES = 2_000;

    /**
     * The sender's observed endpoint and NAT profile.
     *
     * @param tag the value by which the sender recognizes our checks
     * @param ambiguous whether the sender's mapping could also be address-dependent
     */
    record NatInfo(long tag, Endpoint observed, NatProfile profile, boolean ambiguous) implements PathMessage {}

    /**
     * Selects one of the paths found. The sender is now listening at its end.
     *
     * @param socket the receiver's socket
     * @param senderSocket the sender's socket
     */
    record Selection(int socket, int senderSocket) implements PathMessage {}

    /** The sender cannot use UDP. */
    record NoUdp() implements PathMessage {}

    /** Padding that raises the receiver's amplification limit for the sender's address. */
    record Padding(int bytes) implements PathMessage {}

    /** The maximum absolute step of sequential port assignment. */
    int STEP_MAX = 16;

    /** Encodes the message, without a length prefix. */
    default Bytes encoded() {
        return switch (this) {
            case NatInfo facts -> encoded(facts);
            case Selection(int socket, int senderSocket) ->
                new ProtoWriter()
                        .varint(1, 2)
                        .varint(11, socket)
                        .varint(13, senderSocket)
                        .toBytes();
            case NoUdp() -> new ProtoWriter().varint(1, 3).toBytes();
            case Padding(int bytes) ->
                new ProtoWriter().varint(1, 4).bytes(14, new byte[bytes]).toBytes();
        };
    }

    private static Bytes encoded(NatInfo facts) {
        NatProfile profile = facts.profile();
        ProtoWriter out = new ProtoWriter()
                .varint(1, 1)
                .fixed64(2, facts.tag())
                .bytes(3, facts.observed().ip().toArray())
                .varint(4, facts.observed().port())
                .varint(5, profile.nat().mapping().ordinal());
        switch (profile.allocation().orElse(null)) {
            case null -> {}
            case Allocation.Preserved() -> out.varint(6, 1);
            case Allocation.Sequential(int step) -> out.varint(6, 2).varint(9, step + STEP_MAX);
            case Allocation.Block(int low, int high) ->
                out.varint(6, 3).varint(7, low).varint(8, high);
            case Allocation.Random() -> out.varint(6, 4);
        }
        return out.varint(10, profile.lastPort())
                .bool(12, facts.ambiguous())
                .bytes(14, new byte[INITIAL_PADDING_BYTES])
                .toBytes();
    }

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the message is malformed or a number is out of range
     */
    static PathMessage of(Bytes encoded) {
        long[] numbers = new long[14];
        long tag = 0;
        Bytes address = Bytes.EMPTY;
        int padding = 0;
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            int field = in.field();
            if (field == 2) {
                tag = in.fixed64();
            } else if (field == 3) {
                address = in.bytes(16);
            } else if (field == 14) {
                padding = in.bytes(BYTES_MAX).length();
            } else if (field < numbers.length) {
                numbers[field] = small(in.varint());
            } else {
                in.skip();
            }
        }
        return switch ((int) numbers[1]) {
            case 1 ->
                new NatInfo(
                        tag,
                        new Endpoint(IpAddress.of(address.backingArray()), port(numbers[4])),
                        decodeProfile(numbers),
                        numbers[12] != 0);
            case 2 -> new Selection((int) Math.min(numbers[11], 0xffff), (int) Math.min(numbers[13], 0xffff));
            case 3 -> new NoUdp();
            case 4 -> new Padding(padding);
            default -> throw new IllegalArgumentException("unknown path message kind " + numbers[1]);
        };
    }

    private static long small(long number) {
        if (number < 0 || number > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "a number in the path message is too large: " + Long.toUnsignedString(number));
        }
        return number;
    }

    private static int port(long number) {
        if (number < 1 || number > 65_535) {
            throw new IllegalArgumentException("the port must be 1 to 65535, not " + number);
        }
        return (int) number;
    }

    private static NatProfile decodeProfile(long[] numbers) {
        Mapping mapping = Mapping.values()[(int) Math.min(numbers[5], Mapping.values().length - 1)];
        Optional<Allocation> allocation = switch ((int) numbers[6]) {
            case 1 -> Optional.of(new Allocation.Preserved());
            case 2 -> Optional.of(new Allocation.Sequential(step(numbers[9])));
            case 3 -> Optional.of(block(port(numbers[7]), port(numbers[8])));
            case 4 -> Optional.of(new Allocation.Random());
            default -> Optional.empty();
        };
        int last = numbers[10] == 0 ? 0 : port(numbers[10]);
        return new NatProfile(new NatBehavior(mapping, Filtering.ADDRESS_AND_PORT_DEPENDENT), allocation, last);
    }

    private static int step(long number) {
        int step = (int) Math.min(number, 2 * STEP_MAX + 1) - STEP_MAX;
        if (step == 0 || step > STEP_MAX) {
            throw new IllegalArgumentException("invalid step for sequential ports: " + step);
        }
        return step;
    }

    private static Allocation block(int low, int high) {
        if (high < low) {
            throw new IllegalArgumentException("invalid port block from " + low + " to " + high);
        }
        return new Allocation.Block(low, high);
    }
}

package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.security.handshake.TlsAlert;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.WireWriter;
import dev.starling.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends every frame type and every TLS message in every state of a connection (RFC 9000 §12.4, RFC 9001 §4.1.3). */
final class QuicTransitionsTest {
    /** The receiver, and the encryption level at which it waits. */
    enum State {
        CLIENT_INITIAL(true, Space.INITIAL, 2),
        CLIENT_HANDSHAKE(true, Space.HANDSHAKE, 8),
        SERVER_HANDSHAKE(false, Space.HANDSHAKE, 11),
        CLIENT_CONFIRMED(true, Space.APPLICATION, 4),
        SERVER_CONFIRMED(false, Space.APPLICATION, -1);

        final boolean client;
        final Space space;
        final int expectedMessage;

        State(boolean client, Space space, int expectedMessage) {
            this.client = client;
            this.space = space;
            this.expectedMessage = expectedMessage;
        }
    }

    /** A valid frame of each type that has fields, except those that extend to the end of the packet. */
    private static final List<String> FRAMES = List.of(
            "02 00 00 00 00",
            "03 00 00 00 00 00 00 00",
            "04 00 00 00",
            "05 00 00",
            "06 00 01 04",
            "07 01 aa",
            "0a 00 01 aa",
            "0e 00 01 01 aa",
            "10 01",
            "11 00 01",
            "12 01",
            "13 01",
            "14 01",
            "15 00 01",
            "16 01",
            "17 01",
            "18 01 00 01 aa" + "bb".repeat(16),
            "19 00",
            "1a 0000000000000000",
            "1b 0000000000000000",
            "1c 00 00 01 aa",
            "1d 00 01 aa",
            "31 01 aa");

    private record Link(Network network, Node from, Node to, Space space) {
        static Link in(State state) {
            Network network = new Network();
            if (state.space == Space.APPLICATION) {
                network.connect();
            } else {
                network.dial();
                network.run(MS);
                List<Network.Datagram> flight = network.intercept();
                network.run(15 * MS);
                byte[] first = flight.getFirst().bytes();
                if (state.space == Space.HANDSHAKE) {
                    network.client.receive(network.server.address, Arrays.copyOf(first, Forger.header(first).end));
                }
            }
            return new Link(
                    network,
                    state.client ? network.server : network.client,
                    state.client ? network.client : network.server,
                    state.space);
        }

        /** Sends an authentic packet, and returns the resulting error code or -1. */
        long send(Bytes frames) {
            QuicConnection sender = from.endpoint.connections().iterator().next();
            QuicConnection receiver = to.endpoint.connections().iterator().next();
            WireWriter out = new WireWriter(1500);
            PacketBuilder builder = new PacketBuilder(space, out);
            builder.number(1L << 24, -1);
            builder.begin(sender.paths.active.remoteId.bytes, sender.localIds.first, Bytes.EMPTY);
            out.bytes(frames);
            builder.end();
            to.receive(from.address, Arrays.copyOf(out.array(), builder.protect(sender.keys)));
            return receiver.closure() == null ? -1 : receiver.closure().code();
        }
    }

    @ParameterizedTest
    @EnumSource
    void each_state_accepts_only_its_frame_types(State state) {
        Set<Integer> early = Set.of(0x00, 0x01, 0x02, 0x03, 0x06, 0x1c);
        for (int type : IntStream.concat(IntStream.rangeClosed(0, 0x20), IntStream.of(0x2f, 0x30, 0x31, 0x32, 0x3f))
                .toArray()) {
            boolean known = type <= 0x1e || type == 0x30 || type == 0x31;
            boolean allowed = state.space == Space.APPLICATION
                    ? state.client || (type != 0x07 && type != 0x1e)
                    : early.contains(type);
            if (!known || !allowed) {
                assertThat(Link.in(state).send(Forger.frame(type, 0, 0, 0)))
                        .as("type %d", type)
                        .isEqualTo((known ? TransportError.PROTOCOL_VIOLATION : TransportError.FRAME_ENCODING_ERROR)
                                .code());
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void each_state_accepts_only_its_tls_message(State state) {
        for (int type : new int[] {1, 2, 4, 5, 8, 11, 13, 15, 20, 24}) {
            if (type != state.expectedMessage) {
                long error = type == 13 && state.space == Space.APPLICATION
                        ? TransportError.PROTOCOL_VIOLATION.code()
                        : TransportError.CRYPTO_ERROR + TlsAlert.UNEXPECTED_MESSAGE.number;
                assertThat(Link.in(state).send(Forger.frame(0x06, 0, 4, type, 0, 0, 0)))
                        .as("type %d", type)
                        .isEqualTo(error);
            }
        }
    }

    @Seeds(30)
    void a_truncated_frame_is_an_encoding_error(RandomGenerator random) {
        for (String frame : FRAMES) {
            Bytes whole = Forger.hex(frame);
            Bytes part = whole.slice(0, random.nextInt(1, whole.length()));
            assertThat(Link.in(State.CLIENT_CONFIRMED).send(part))
                    .as("%s", part)
                    .isEqualTo(TransportError.FRAME_ENCODING_ERROR.code());
        }
    }

    @Test
    void crypto_data_beyond_the_end_of_an_earlier_level_is_a_violation() {
        Link link = Link.in(State.CLIENT_HANDSHAKE);
        assertThat(new Link(link.network, link.from, link.to, Space.INITIAL).send(Forger.frame(0x06, 1000, 1, 0)))
                .isEqualTo(TransportError.PROTOCOL_VIOLATION.code());
    }

    @Seeds(30)
    void any_error_code_closes_a_connection_in_any_state(RandomGenerator random) {
        long[] codes = LongStream.concat(LongStream.rangeClosed(0, 0x11), LongStream.rangeClosed(0x100, 0x178))
                .toArray();
        for (State state : State.values()) {
            long code = codes[random.nextInt(codes.length)];
            Link link = Link.in(state);
            assertThat(link.send(Forger.frame(0x1c, code, 0, 0))).isEqualTo(code);
            link.network.run(60 * SECOND);
            link.to.assertEmpty();
        }
    }

    @Test
    void a_client_hello_with_a_session_id_is_a_violation() {
        Network network = new Network();
        List<Network.Datagram> sent = network.intercept();
        network.dial();
        network.run(MS);
        network.restore();
        PacketHeader header = Forger.header(sent.getFirst().bytes());
        // The headers of the frame and the message, the version and the random precede the ID's length.
        Bytes frames = Forger.hex(Forger.framesOfClientInitial(header).hex().replaceFirst("(?<=^.{84})00", "01"));
        network.server.receive(
                network.client.address, Forger.clientInitial(header.destinationId(), header.sourceId, frames, 1200));
        network.run(50 * MS);
        network.client.assertClosed(Closure.Cause.REMOTE_ERROR, TransportError.PROTOCOL_VIOLATION.code());
    }

    @Seeds(100)
    void a_handshake_completes_although_its_datagrams_are_lost_repeated_reordered_and_truncated(
            RandomGenerator random) {
        Network network = new Network(random, new QuicConfig(), new QuicConfig());
        network.jitterNs = 30 * MS;
        network.duplication = 0.3;
        int[] faultsLeft = {4};
        List<Network.Datagram> truncated = new ArrayList<>();
        network.filter = datagram -> {
            if (faultsLeft[0] == 0 || random.nextBoolean()) {
                return true;
            }
            faultsLeft[0]--;
            byte[] start = Arrays.copyOf(datagram.bytes(), random.nextInt(1, datagram.bytes().length));
            truncated.add(new Network.Datagram(datagram.from(), datagram.to(), start));
            return false;
        };
        QuicConnection client = network.dial();
        while (!client.handshake.isConfirmed() && client.closure() == null) {
            network.run(10 * MS);
            while (!truncated.isEmpty()) {
                network.deliver(truncated.removeFirst());
            }
        }
        assertThat(client.closure()).isNull();
    }
}

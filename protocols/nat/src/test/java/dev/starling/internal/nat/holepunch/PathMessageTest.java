package dev.starling.internal.nat.holepunch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatBehavior;
import dev.starling.internal.nat.traversal.NatProfile;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PathMessageTest {
    private static final Endpoint SEEN = Endpoint.parse("11.0.1.2:40001");

    private static PathMessage.NatInfo facts(Mapping mapping, Optional<Allocation> allocation, int last) {
        NatBehavior nat = new NatBehavior(mapping, Filtering.ADDRESS_AND_PORT_DEPENDENT);
        return new PathMessage.NatInfo(-7, SEEN, new NatProfile(nat, allocation, last), /* ambiguous= */ true);
    }

    @Test
    void what_is_said_is_understood() {
        List<PathMessage> all = List.of(
                facts(Mapping.ENDPOINT_INDEPENDENT, Optional.empty(), 0),
                facts(Mapping.ADDRESS_DEPENDENT, Optional.of(new Allocation.Preserved()), 9),
                facts(Mapping.ADDRESS_AND_PORT_DEPENDENT, Optional.of(new Allocation.Random()), 9),
                facts(Mapping.ADDRESS_AND_PORT_DEPENDENT, Optional.of(new Allocation.Block(2048, 4095)), 9),
                facts(Mapping.ADDRESS_AND_PORT_DEPENDENT, Optional.of(new Allocation.Sequential(-2)), 9),
                new PathMessage.Selection(17, 400),
                new PathMessage.NoUdp(),
                new PathMessage.Padding(2000));
        for (PathMessage message : all) {
            assertThat(PathMessage.of(message.encoded())).isEqualTo(message);
            assertThat(message.encoded().length()).isLessThan(PathMessage.BYTES_MAX);
        }
    }

    @Test
    void numbers_without_sense_are_refused() {
        ProtoWriter start = new ProtoWriter().varint(1, 1).bytes(3, SEEN.ip().toArray());
        assertThatThrownBy(() -> PathMessage.of(start.toBytes())).hasMessageContaining("port");
        Bytes backwards = new ProtoWriter()
                .varint(1, 1)
                .bytes(3, SEEN.ip().toArray())
                .varint(4, 5000)
                .varint(6, 3)
                .varint(7, 9000)
                .varint(8, 8000)
                .toBytes();
        assertThatThrownBy(() -> PathMessage.of(backwards)).hasMessageContaining("from 9000 to 8000");
        assertThatThrownBy(() -> PathMessage.of(Bytes.EMPTY)).hasMessageContaining("kind 0");
    }

    @Test
    void noise_is_refused_as_a_message_and_as_a_datagram() {
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 20_000; i++) {
            byte[] noise = new byte[random.nextInt(40)];
            random.nextBytes(noise);
            try {
                PathMessage.of(Bytes.wrap(noise));
            } catch (IllegalArgumentException refused) {
                assertThat(refused).hasMessageMatching("(?s).+");
            }
            PathCheck check = PathCheck.of(noise);
            assertThat(check == null || noise.length == 22).isTrue();
        }
    }

    @Test
    void a_number_with_its_highest_bit_set_is_refused() {
        Bytes facts = Bytes.wrap(HexFormat.of().parseHex("08011a04c633640720882728ffffffffffffffffff01"));
        assertThatThrownBy(() -> PathMessage.of(facts)).isInstanceOf(IllegalArgumentException.class);
    }
}

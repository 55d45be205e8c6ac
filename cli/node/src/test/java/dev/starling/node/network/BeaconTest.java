package dev.starling.node.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.testing.TestEnv;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class BeaconTest {
    private static final Endpoint LISTENER = Endpoint.parse("10.0.0.2:40001");

    private final SplittableRandom random = new SplittableRandom(1);
    private final Identity laptop = Identity.generate(random);
    private final Identity desktop = Identity.generate(random);
    private final Beacon.Keys atLaptop =
            Beacon.Keys.of(laptop, desktop.peerId()).orElseThrow();
    private final Beacon.Keys atDesktop =
            Beacon.Keys.of(desktop, laptop.peerId()).orElseThrow();
    private final BeaconMachine machine = new BeaconMachine();
    private final List<DatagramOutput<BeaconMachine.Event>> outputs = new ArrayList<>();
    private long nowNs;

    private byte[] beacon(Endpoint listener) {
        return Beacon.encode(List.of(atLaptop), listener, random);
    }

    private void handle(DatagramInput<BeaconMachine.Situation> input) {
        machine.handle(input, new TestEnv<DatagramOutput<BeaconMachine.Event>>(nowNs, outputs::add, random));
    }

    private int beaconsInAnHour(Set<PeerId> absent) {
        outputs.clear();
        handle(new DatagramInput.Command<>(new BeaconMachine.Situation(
                List.of(atDesktop),
                absent,
                new TreeMap<>(Map.of(0, new BeaconMachine.Link(new Subnet(IpAddress.parse("10.0.0.3"), 24), 4001))))));
        for (long endNs = nowNs + Duration.ofHours(1).toNanos(); machine.deadlineNs() < endNs; ) {
            nowNs = machine.deadlineNs();
            handle(new DatagramInput.Tick<>());
        }
        return outputs.size();
    }

    @Test
    void only_the_contact_can_read_a_beacon() {
        byte[] datagram = beacon(LISTENER);
        assertThat(Beacon.decode(datagram, atDesktop)).contains(LISTENER);
        assertThat(Beacon.decode(datagram, atLaptop)).isEmpty();
        assertThat(Beacon.decode(
                        datagram,
                        Beacon.Keys.of(Identity.generate(random), laptop.peerId())
                                .orElseThrow()))
                .isEmpty();
        for (int at = 0; at < 34; at++) {
            byte[] altered = datagram.clone();
            altered[at]++;
            assertThat(Beacon.decode(altered, atDesktop)).isEmpty();
        }
    }

    @Test
    void no_byte_is_the_same_in_all_beacons_of_a_machine() {
        List<byte[]> all = IntStream.range(0, 8).mapToObj(_ -> beacon(LISTENER)).toList();
        assertThat(IntStream.range(0, Beacon.BYTES))
                .noneMatch(at -> all.stream().allMatch(one -> one[at] == all.getFirst()[at]));
    }

    @Test
    void beacons_continue_only_while_a_contact_is_absent() {
        handle(new DatagramInput.SocketOpened<>(0, BeaconMachine.GROUP));
        assertThat(beaconsInAnHour(Set.of())).isEqualTo(3);
        assertThat(beaconsInAnHour(Set.of(laptop.peerId()))).isBetween(15, 30);
        assertThat(beaconsInAnHour(Set.of())).isZero();
    }

    @Test
    void a_query_gets_a_beacon_at_once_and_no_dial() {
        handle(new DatagramInput.SocketOpened<>(0, BeaconMachine.GROUP));
        beaconsInAnHour(Set.of());
        outputs.clear();
        for (int i = 0; i < 50; i++) {
            handle(new DatagramInput.Received<>(
                    0, LISTENER, beacon(new Endpoint(LISTENER.ip(), BeaconMachine.QUERY_PORT))));
        }
        assertThat(outputs).hasSize(16).allMatch(output -> output instanceof DatagramOutput.Send);
    }

    @Test
    void a_flood_causes_one_dial_and_none_outside_the_subnet() {
        assertThat(beaconsInAnHour(Set.of())).isZero();
        handle(new DatagramInput.Received<>(0, LISTENER, new byte[5]));
        handle(new DatagramInput.Received<>(0, LISTENER, beacon(Endpoint.parse("127.0.0.1:22"))));
        for (int i = 0; i < 100; i++) {
            handle(new DatagramInput.Received<>(0, LISTENER, beacon(LISTENER)));
        }
        assertThat(outputs)
                .hasSizeGreaterThan(30)
                .filteredOn(output -> !output.equals(new DatagramOutput.Notify<>(new BeaconMachine.Dropped())))
                .containsExactly(new DatagramOutput.Notify<>(new BeaconMachine.Sighting(laptop.peerId(), LISTENER)));
    }
}

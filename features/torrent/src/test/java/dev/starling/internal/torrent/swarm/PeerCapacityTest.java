package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.testing.TestEnv;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One address may use a torrent's free connections, but cannot keep other addresses out or take their upload slots. */
class PeerCapacityTest {
    private static final int PEERS_MAX = TorrentConfig.DEFAULT.peersMax();
    private static final String OFFICE = "203.0.113.1:7%03d";
    private static final String SECOND_OFFICE = "203.0.113.2:7%03d";
    private static final String HOMES = "198.51.100.%d:7000";

    private final TorrentMachine machine = new TorrentMachine(TorrentConfig.DEFAULT, Bytes.EMPTY, Bytes.EMPTY);
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Integer> dropped = new ArrayList<>();
    private final List<Endpoint> dialed = new ArrayList<>();
    private final Set<Integer> unchoked = new HashSet<>();
    private long nowNs = SECOND;
    private int connected;

    private void handle(TorrentInput input) {
        machine.handle(input, new TestEnv<TorrentOutput>(nowNs, this::observe, random));
    }

    private void observe(TorrentOutput output) {
        if (output instanceof TorrentOutput.Drop drop) {
            dropped.add(drop.peer());
        } else if (output instanceof TorrentOutput.Dial dial) {
            dialed.add(dial.at());
        } else if (output instanceof TorrentOutput.Send(int peer, WireMessage.Choke choke)) {
            if (choke.choked()) {
                unchoked.remove(peer);
            } else {
                unchoked.add(peer);
            }
        }
    }

    /** Connects peers, which are numbered from 1 in the order of their arrival. */
    private void connect(int count, String addresses, boolean outbound) {
        for (int i = 0; i < count; i++) {
            int peer = ++connected;
            WireHandshake theirs =
                    new WireHandshake(Bytes.wrap(new byte[20]), Bytes.utf8("%020d".formatted(peer)), true, true, false);
            handle(new TorrentInput.Linked(peer, Endpoint.parse(addresses.formatted(peer)), outbound, theirs));
        }
    }

    private void accept(int count, String addresses) {
        connect(count, addresses, false);
    }

    private void becomeInterested(int first, int last) {
        for (int peer = first; peer <= last; peer++) {
            handle(new TorrentInput.Received(peer, new WireMessage.Interest(true)));
        }
    }

    private void seed() {
        byte[] info = Bencode.table(Map.of(
                "name", Bencode.text("notes"),
                "piece length", Bencode.number(1 << 16),
                "length", Bencode.number(1 << 16),
                "pieces", Bencode.bytes(new byte[20])));
        BitSet all = new BitSet();
        all.set(0);
        handle(new TorrentInput.Opened(Metainfo.ofInfo(Bytes.wrap(info), List.of()), all));
    }

    private void nextRound() {
        nowNs += 10 * SECOND;
        for (int peer = 1; peer <= connected; peer++) {
            handle(new TorrentInput.Received(peer, new WireMessage.KeepAlive()));
        }
        handle(new TorrentInput.Tick());
    }

    private void assertCounted(long refused, long evicted) {
        assertThat(machine.counters()).isEqualTo(Map.of("peers.refused", refused, "peers.evicted", evicted));
    }

    @ParameterizedTest
    @ValueSource(strings = {OFFICE, "[2001:db8::%d]:7000"})
    void one_address_may_fill_the_table_and_then_loses_a_connection_to_each_other_address(String crowd) {
        accept(PEERS_MAX, crowd);
        assertThat(dropped).isEmpty();

        accept(1, crowd);
        assertThat(dropped).containsExactly(81);

        accept(3, HOMES);
        assertThat(dropped).containsExactly(81, 1, 2, 3);
        assertCounted(1, 3);
    }

    @Test
    void two_addresses_end_with_equal_shares_and_never_take_turns() {
        accept(PEERS_MAX, OFFICE);
        accept(PEERS_MAX, SECOND_OFFICE);
        assertCounted(40, 40);

        accept(10, OFFICE);
        assertCounted(50, 40);
    }

    @Test
    void a_table_of_different_addresses_refuses_a_new_peer() {
        accept(PEERS_MAX + 1, HOMES);

        assertThat(dropped).containsExactly(81);
        assertCounted(1, 0);
    }

    @Test
    void an_idle_peer_is_evicted_first_and_one_that_the_user_named_last() {
        handle(new TorrentInput.Found(List.of(Endpoint.parse(OFFICE.formatted(1))), true));
        connect(1, OFFICE, true);
        accept(PEERS_MAX - 1, OFFICE);
        becomeInterested(2, PEERS_MAX - 1);

        accept(2, HOMES);

        assertThat(dropped).containsExactly(80, 2);
    }

    @Test
    void an_address_that_fills_the_table_does_not_stop_the_dialing() {
        accept(PEERS_MAX, OFFICE);
        Endpoint other = Endpoint.parse(HOMES.formatted(81));

        handle(new TorrentInput.Found(List.of(other), false));
        assertThat(dialed).containsExactly(other);

        connect(1, HOMES, true);
        assertThat(dropped).containsExactly(1);
    }

    @Test
    void only_four_connections_of_an_address_supply_the_addresses_of_other_peers() {
        accept(10, OFFICE);
        for (int peer = 1; peer <= 10; peer++) {
            byte[] added = {(byte) 198, 51, 100, (byte) peer, 0x1b, 0x58};
            Bytes message = Bytes.wrap(Bencode.table(Map.of("added", Bencode.bytes(added))));
            handle(new TorrentInput.Received(peer, new WireMessage.Extended(PeerExtensions.PEX, message)));
        }

        assertThat(dialed).hasSize(4);
    }

    @Test
    void the_peers_of_one_address_take_turns_at_the_upload_slots_that_other_addresses_leave() {
        seed();
        accept(30, OFFICE);
        becomeInterested(1, 30);
        nextRound();
        assertThat(unchoked).hasSize(9);

        accept(5, HOMES);
        becomeInterested(31, 35);
        Set<Integer> served = new HashSet<>();
        for (int round = 0; round < 30; round++) {
            nextRound();
            assertThat(unchoked).hasSize(9).contains(31, 32, 33, 34, 35);
            served.addAll(unchoked);
        }
        assertThat(served).hasSize(35);
    }
}

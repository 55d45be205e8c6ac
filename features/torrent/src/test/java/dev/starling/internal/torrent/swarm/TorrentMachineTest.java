package dev.starling.internal.torrent.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.metainfo.PackedPeers;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.internal.torrent.wire.WireMessage;
import dev.starling.internal.torrent.wire.WireMessage.Block;
import dev.starling.testing.TestEnv;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** BEP 3, 5, 6, 9, 10, 11, 27: one machine, and what others say to it. */
class TorrentMachineTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int PIECE = 64 << 10;
    private static final int OUR_PORT = 6881;
    private static final Bytes OURS = id(100);

    private final SplittableRandom random = new SplittableRandom(3);
    private final List<TorrentOutput> out = new ArrayList<>();
    private long nowNs = SECOND;
    private TorrentMachine machine = machine(torrent(8, false));

    private static Bytes id(int number) {
        byte[] id = new byte[20];
        id[0] = (byte) number;
        return Bytes.wrap(id);
    }

    private static Metainfo torrent(int pieces, boolean secret) {
        Map<String, byte[]> info = new TreeMap<>();
        info.put("name", Bencode.text("notes"));
        info.put("piece length", Bencode.number(PIECE));
        info.put("length", Bencode.number((long) pieces * PIECE));
        info.put("pieces", Bencode.bytes(new byte[20 * pieces]));
        info.put("private", Bencode.number(secret ? 1 : 0));
        return Metainfo.ofInfo(Bytes.wrap(Bencode.table(info)), List.of());
    }

    private TorrentMachine machine(Metainfo torrent) {
        return new TorrentMachine(TorrentConfig.DEFAULT.port(OUR_PORT).dht(true), torrent.infoHash(), OURS);
    }

    private void give(TorrentInput input) {
        machine.handle(input, new TestEnv<>(nowNs, out::add, random));
    }

    private void open(Metainfo torrent, boolean complete) {
        BitSet have = new BitSet();
        have.set(0, complete ? torrent.pieces() : 0);
        give(new TorrentInput.Opened(torrent, have));
    }

    private static Endpoint at(int peer) {
        return Endpoint.parse("203.0.113." + peer + ":" + (7000 + peer));
    }

    private void link(int peer, Endpoint at, boolean dialed, boolean fast) {
        give(new TorrentInput.Linked(peer, at, dialed, new WireHandshake(OURS, id(peer), fast, true, true)));
    }

    private void say(int peer, WireMessage message) {
        give(new TorrentInput.Received(peer, message));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNs += SECOND;
            give(new TorrentInput.Tick());
        }
    }

    private <M extends WireMessage> List<M> said(int peer, Class<M> kind) {
        return out.stream()
                .filter(one -> one instanceof TorrentOutput.Send send
                        && send.peer() == peer
                        && kind.isInstance(send.message()))
                .map(one -> kind.cast(((TorrentOutput.Send) one).message()))
                .toList();
    }

    private <O extends TorrentOutput> List<O> outputs(Class<O> kind) {
        return out.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** One who has everything and lets us in. */
    private void seed(int peer, boolean fast) {
        link(peer, at(peer), true, fast);
        say(peer, new WireMessage.AllOrNone(true));
        say(peer, new WireMessage.Choke(false));
    }

    private static WireMessage.Data data(Block block) {
        return new WireMessage.Data(block.piece(), block.begin(), new byte[block.length()], 0);
    }

    // ---- blocks

    @Test
    void who_refuses_a_block_without_shutting_us_out_is_asked_again() {
        open(torrent(8, false), false);
        seed(1, true);
        List<WireMessage.Request> first = said(1, WireMessage.Request.class);
        first.forEach(asked -> say(1, new WireMessage.Reject(asked.block())));
        out.clear();
        pass(1);

        assertThat(said(1, WireMessage.Request.class)).hasSameSizeAs(first);
    }

    @Test
    void what_comes_after_it_was_given_up_is_taken_where_it_is_still_missing() {
        open(torrent(8, false), false);
        seed(1, false);
        List<WireMessage.Request> asked = said(1, WireMessage.Request.class);
        pass(22);
        assertThat(said(1, WireMessage.Cancel.class)).hasSameSizeAs(asked);
        out.clear();
        asked.forEach(one -> say(1, data(one.block())));

        assertThat(outputs(TorrentOutput.Write.class)).hasSameSizeAs(asked);
        assertThat(outputs(TorrentOutput.Check.class)).hasSize(1);
    }

    @Test
    void who_sends_what_nobody_asked_for_is_left() {
        open(torrent(8, false), false);
        seed(1, false);
        for (int i = 0; i < 300 && outputs(TorrentOutput.Drop.class).isEmpty(); i++) {
            say(1, data(new Block(7, 1, 16 << 10)));
        }

        assertThat(outputs(TorrentOutput.Drop.class)).hasSize(1);
        assertThat(outputs(TorrentOutput.Write.class)).isEmpty();
    }

    @Test
    void pieces_that_were_wrong_are_all_gone_on_with_when_their_giver_leaves() {
        PiecePicker picker = new PiecePicker(torrent(2, false), new BitSet());
        picker.markCorrupt(0);
        picker.markCorrupt(1);
        SwarmPeer first = partnerWithTwoPieces(1, picker);
        for (int i = 0; i < 8; i++) {
            first.window.requested.add(picker.next(first, random).orElseThrow());
        }
        new BlockDownloader(List.of(first), new CorruptionTracker()).release(first, picker);
        SwarmPeer second = partnerWithTwoPieces(2, picker);

        for (int i = 0; i < 8; i++) {
            assertThat(picker.next(second, random)).isPresent();
        }
    }

    @Test
    void no_piece_is_begun_while_its_giver_has_a_rarer_one() {
        BitSet begun = new BitSet();
        begun.set(0, 4);
        PiecePicker picker = new PiecePicker(torrent(200, false), begun);
        SwarmPeer giver = partnerWithTwoPieces(1, picker);
        int[] copies = new int[200];
        for (int piece = 4; piece < copies.length; piece++) {
            copies[piece] = random.nextInt(1, 6);
            picker.count(piece, copies[piece]);
            giver.has.set(piece, piece % 3 != 0);
        }
        List<Integer> rarities = new ArrayList<>();
        for (int left = 4 * (giver.has.cardinality() - 2); left > 0; left--) {
            Block next = picker.next(giver, random).orElseThrow();
            giver.window.requested.add(next);
            assertThat(giver.has.get(next.piece())).isTrue();
            rarities.add(copies[next.piece()]);
        }

        assertThat(rarities).isSorted().contains(1, 5);
        assertThat(picker.next(giver, random)).isEmpty();
    }

    private SwarmPeer partnerWithTwoPieces(int peer, PiecePicker picker) {
        picker.count(0, 1);
        picker.count(1, 1);
        return partnerWithTwoPieces(peer);
    }

    private SwarmPeer partnerWithTwoPieces(int peer) {
        SwarmPeer partner =
                new SwarmPeer(peer, at(peer), true, new WireHandshake(OURS, id(peer), true, true, true), nowNs);
        partner.has.set(0, 2);
        return partner;
    }

    @Test
    void who_brings_nothing_does_not_keep_a_piece_that_was_wrong() {
        open(torrent(1, false), false);
        seed(1, true);
        said(1, WireMessage.Request.class).forEach(one -> say(1, data(one.block())));
        give(new TorrentInput.Checked(0, false));
        seed(2, true);
        pass(25);

        assertThat(said(2, WireMessage.Request.class)).hasSize(4);
    }

    @Test
    void who_spoils_one_block_of_what_others_give_is_found_out_and_they_are_not() {
        CorruptionTracker blame = new CorruptionTracker();
        SwarmPeer liar = partnerWithTwoPieces(1);
        SwarmPeer honest = partnerWithTwoPieces(2);
        // Of the first, no hashes are kept yet.
        for (int piece = 0; piece < 3; piece++) {
            assertThat(blame.isBanned(liar)).isFalse();
            blame.recordBlock(liar, new WireMessage.Data(piece, 0, new byte[] {9}, 0));
            blame.recordBlock(honest, new WireMessage.Data(piece, 1, new byte[] {2}, 0));
            blame.checked(piece, false);
            // Giving it rightly himself does not put it on the other.
            blame.recordBlock(liar, new WireMessage.Data(piece, 0, new byte[] {1}, 0));
            blame.recordBlock(liar, new WireMessage.Data(piece, 1, new byte[] {2}, 0));
            blame.checked(piece, true);
        }

        assertThat(blame.isBanned(liar)).isTrue();
        assertThat(blame.isBanned(honest)).isFalse();
    }

    @Test
    void who_leaves_before_his_wrong_piece_is_checked_is_blamed_all_the_same() {
        open(torrent(1, false), false);
        for (int visit = 1; visit <= 3; visit++) {
            out.clear();
            link(visit, at(1), false, true);
            say(visit, new WireMessage.AllOrNone(true));
            say(visit, new WireMessage.Choke(false));
            for (WireMessage.Request asked : said(visit, WireMessage.Request.class)) {
                say(visit, data(asked.block()));
            }
            give(new TorrentInput.Unlinked(visit));
            give(new TorrentInput.Checked(0, false));
        }

        assertThat(outputs(TorrentOutput.Drop.class)).containsExactly(new TorrentOutput.Drop(3, "no place"));
    }

    @ParameterizedTest
    @CsvSource({"'[64:ff9b::c0a8:101]:7000'", "'[2002:c0a8:101::1]:7000'"})
    void a_private_address_inside_one_of_ipv6_is_not_dialed(String at) {
        give(new TorrentInput.Found(List.of(Endpoint.parse(at)), false));

        assertThat(outputs(TorrentOutput.Dial.class)).isEmpty();
    }

    // ---- turns

    @Test
    void who_has_everything_lets_each_in_for_half_a_minute_at_least() {
        machine = machine(torrent(8, false));
        open(torrent(8, false), true);
        for (int peer = 1; peer <= 30; peer++) {
            link(peer, at(peer), false, true);
            say(peer, new WireMessage.AllOrNone(false));
            say(peer, new WireMessage.Interest(true));
        }
        Set<Integer> open = new HashSet<>();
        Map<Integer, Long> since = new TreeMap<>();
        List<Long> turns = new ArrayList<>();
        for (int second = 0; second < 240; second++) {
            for (TorrentOutput.Send send : outputs(TorrentOutput.Send.class)) {
                if (send.message() instanceof WireMessage.Choke(boolean choked)) {
                    if (choked) {
                        turns.add(nowNs - since.get(send.peer()));
                    } else {
                        since.put(send.peer(), nowNs);
                        open.add(send.peer());
                    }
                }
            }
            out.clear();
            pass(1);
        }

        assertThat(open).hasSize(30);
        // One more is let in by luck, who may be next in turn at any time.
        assertThat(turns).filteredOn(turn -> turn < 20 * SECOND).hasSizeLessThan(turns.size() / 5);
    }

    @Test
    void what_may_be_given_away_in_a_second_is_shared_by_all_who_ask() {
        machine = new TorrentMachine(
                TorrentConfig.DEFAULT.uploadPerSecond(200_000),
                torrent(8, false).infoHash(),
                OURS);
        open(torrent(8, false), true);
        for (int peer = 1; peer <= 4; peer++) {
            link(peer, at(peer), false, true);
            say(peer, new WireMessage.AllOrNone(false));
            say(peer, new WireMessage.Interest(true));
            for (int i = 0; i < 200; i++) {
                say(peer, new WireMessage.Request(new Block(i % 8, 0, 16 << 10)));
            }
        }
        Map<Integer, Integer> got = new TreeMap<>();
        long until = nowNs + 20 * SECOND;
        while (nowNs < until) {
            out.clear();
            nowNs = machine.deadlineNs();
            give(new TorrentInput.Tick());
            for (TorrentOutput.Serve one : outputs(TorrentOutput.Serve.class)) {
                got.merge(one.peer(), one.block().length(), Integer::sum);
                give(new TorrentInput.Served(one.peer(), one.block().length()));
            }
        }

        assertThat(got).hasSize(4).allSatisfy((peer, bytes) -> assertThat(bytes).isBetween(800_000, 1_100_000));
    }

    // ---- connections

    @Test
    void the_idle_make_room_only_when_somebody_waits_to_be_dialed() {
        open(torrent(8, false), false);
        for (int peer = 1; peer <= 40; peer++) {
            link(peer, at(peer), false, true);
        }
        for (int minute = 0; minute < 6; minute++) {
            pass(60);
            for (int peer = 1; peer <= 40; peer++) {
                say(peer, new WireMessage.KeepAlive());
            }
        }
        assertThat(outputs(TorrentOutput.Drop.class)).isEmpty();
        give(new TorrentInput.Found(List.of(at(41)), false));
        pass(30);

        assertThat(outputs(TorrentOutput.Drop.class)).hasSize(1);
        assertThat(outputs(TorrentOutput.Dial.class)).containsExactly(new TorrentOutput.Dial(at(41)));
    }

    @Test
    void a_peer_that_the_user_has_named_is_never_given_up() {
        PeerAddresses contacts = new PeerAddresses(false);
        contacts.found(at(1), true);
        for (int i = 0; i < 100; i++) {
            assertThat(contacts.take(1, false, nowNs)).containsExactly(at(1));
            contacts.left(at(1), false, nowNs);
            nowNs += 240 * SECOND;
        }
    }

    @Test
    void an_untried_address_comes_before_one_that_has_failed() {
        PeerAddresses contacts = new PeerAddresses(false);
        contacts.found(at(1), false);
        contacts.found(at(2), false);
        contacts.left(at(1), false, nowNs);

        assertThat(contacts.take(1, false, nowNs + 60 * SECOND)).containsExactly(at(2));
    }

    @Test
    void two_who_have_everything_do_not_meet_twice() {
        open(torrent(8, false), true);
        give(new TorrentInput.Found(List.of(at(1), at(2)), false));
        link(1, at(1), true, true);
        say(1, new WireMessage.AllOrNone(true));
        give(new TorrentInput.NotReached(at(2)));
        assertThat(outputs(TorrentOutput.Drop.class)).hasSize(1);
        out.clear();
        pass(600);

        assertThat(outputs(TorrentOutput.Dial.class))
                .extracting(TorrentOutput.Dial::at)
                .containsOnly(at(2));
    }

    @Test
    void who_hangs_up_at_once_is_called_more_and_more_seldom() {
        give(new TorrentInput.Found(List.of(at(1)), false));
        int calls = 0;
        for (int second = 0; second < 600; second++) {
            boolean called = !outputs(TorrentOutput.Dial.class).isEmpty();
            out.clear();
            if (called) {
                calls++;
                link(calls, at(1), true, true);
                give(new TorrentInput.Unlinked(calls));
            }
            pass(1);
        }

        assertThat(calls).isBetween(3, 6);
    }

    @Test
    void others_hear_of_those_who_are_here_and_who_has_everything() {
        open(torrent(8, false), false);
        seed(1, true);
        link(2, at(2), false, true);
        say(
                2,
                new WireMessage.Extended(
                        0, Bytes.wrap(Bencode.table(Map.of("m", Bencode.table(Map.of("ut_pex", Bencode.number(5))))))));
        pass(61);
        Bencoded told = said(2, WireMessage.Extended.class).stream()
                .filter(one -> one.kind() == 5)
                .map(one -> Bencoded.first(one.body().backingArray(), 100))
                .findFirst()
                .orElseThrow();

        assertThat(PackedPeers.unpack(told.bytes("added"), true, 9)).containsExactly(at(1));
        assertThat(told.bytes("added.f").hex()).isEqualTo("12");
    }

    @ParameterizedTest
    @CsvSource({"7000, true", "6000, false"})
    void of_two_connections_with_one_peer_that_of_the_lower_port_stays(int theirPort, boolean oursStays) {
        Endpoint listening = Endpoint.parse("203.0.113.1:" + theirPort);
        Endpoint from = Endpoint.parse("203.0.113.1:50123");
        for (boolean oursFirst : new boolean[] {true, false}) {
            machine = machine(torrent(8, false));
            out.clear();
            for (boolean ours : new boolean[] {oursFirst, !oursFirst}) {
                give(new TorrentInput.Linked(
                        ours ? 1 : 2, ours ? listening : from, ours, new WireHandshake(OURS, id(9), true, true, true)));
            }

            assertThat(outputs(TorrentOutput.Drop.class))
                    .singleElement()
                    .matches(drop -> drop.peer() == (oursStays ? 2 : 1));
        }
    }

    @Test
    void who_has_come_to_us_is_not_dialed_at_the_port_that_he_names() {
        link(1, Endpoint.parse("203.0.113.1:50123"), false, true);
        say(1, new WireMessage.Extended(0, Bytes.wrap(Bencode.table(Map.of("p", Bencode.number(7001))))));
        give(new TorrentInput.Found(List.of(at(1), at(2)), false));
        pass(100);

        assertThat(outputs(TorrentOutput.Dial.class))
                .extracting(TorrentOutput.Dial::at)
                .containsOnly(at(2));
        give(new TorrentInput.Unlinked(1));
        pass(40);
        assertThat(outputs(TorrentOutput.Dial.class))
                .extracting(TorrentOutput.Dial::at)
                .contains(at(1));
    }

    @Test
    void peers_of_a_private_torrent_hear_nothing_of_the_distributed_table() {
        machine = machine(torrent(8, true));
        open(torrent(8, true), false);
        link(1, at(1), true, true);
        say(1, new WireMessage.DhtPort(5));
        assertThat(said(1, WireMessage.DhtPort.class)).isEmpty();
        assertThat(outputs(TorrentOutput.Notify.class)).isEmpty();

        machine = machine(torrent(8, false));
        link(1, at(1), true, true);
        say(1, new WireMessage.DhtPort(5));
        say(1, new WireMessage.DhtPort(6));
        assertThat(said(1, WireMessage.DhtPort.class)).hasSize(1);
        // Once, so that nobody makes us knock at all of his ports.
        assertThat(outputs(TorrentOutput.Notify.class)).hasSize(1);
    }

    // ---- the torrent itself

    private void offers(int peer, int bytes) {
        link(peer, at(peer), true, true);
        say(
                peer,
                new WireMessage.Extended(
                        0,
                        Bytes.wrap(Bencode.table(Map.of(
                                "m", Bencode.table(Map.of("ut_metadata", Bencode.number(3))),
                                "metadata_size", Bencode.number(bytes))))));
    }

    private long asked(int peer) {
        return said(peer, WireMessage.Extended.class).stream()
                .filter(one -> one.kind() == 3)
                .count();
    }

    private static WireMessage answer(int type, byte[] data) {
        return new WireMessage.Extended(
                PeerExtensions.METADATA,
                Bytes.concat(
                        Bytes.wrap(Bencode.table(Map.of("msg_type", Bencode.number(type), "piece", Bencode.number(0)))),
                        Bytes.wrap(data)));
    }

    @Test
    void three_who_keep_silent_do_not_hold_up_the_fourth_who_has_the_torrent() {
        Metainfo torrent = torrent(8, false);
        for (int peer = 1; peer <= 4; peer++) {
            offers(peer, torrent.info().length());
        }
        assertThat(asked(4)).isZero();
        pass(11);
        assertThat(asked(4)).isOne();
        say(4, answer(1, torrent.info().toArray()));

        assertThat(outputs(TorrentOutput.Notify.class))
                .extracting(TorrentOutput.Notify::event)
                .contains(new TorrentEvent.Described(torrent));
    }

    @Test
    void a_long_torrent_is_asked_for_eight_parts_ahead() {
        offers(1, 20 << 14);
        assertThat(asked(1)).isEqualTo(8);
        say(1, answer(1, new byte[1 << 14]));
        assertThat(asked(1)).isEqualTo(9);
    }

    @Test
    void who_refuses_the_torrent_is_asked_again_after_a_minute() {
        offers(1, 500);
        say(1, answer(2, new byte[0]));
        pass(58);
        assertThat(asked(1)).isOne();
        pass(3);
        assertThat(asked(1)).isEqualTo(2);
    }

    @Test
    void nobody_is_given_the_torrent_again_and_again() {
        Metainfo torrent = torrent(8, false);
        open(torrent, true);
        offers(1, 0);
        for (int i = 0; i < 100; i++) {
            say(1, answer(0, new byte[0]));
        }
        Map<Long, Integer> kinds = new TreeMap<>();
        said(1, WireMessage.Extended.class).stream()
                .filter(one -> one.kind() == 3)
                .forEach(one -> kinds.merge(
                        Bencoded.first(one.body().backingArray(), 9).number("msg_type", 9), 1, Integer::sum));

        assertThat(kinds).isEqualTo(Map.of(1L, 3, 2L, 97));
    }

    @Test
    void a_torrent_whose_files_have_no_sum_is_useless_and_harms_nobody() {
        byte[] file = Bencode.table(
                Map.of("length", Bencode.number(Long.MAX_VALUE), "path", Bencode.list(List.of(Bencode.text("a")))));
        byte[] other = Bencode.table(
                Map.of("length", Bencode.number(Long.MAX_VALUE), "path", Bencode.list(List.of(Bencode.text("b")))));
        byte[] info = Bencode.table(Map.of(
                "name", Bencode.text("big"),
                "piece length", Bencode.number(PIECE),
                "pieces", Bencode.bytes(new byte[20]),
                "files", Bencode.list(List.of(file, other))));
        machine = new TorrentMachine(TorrentConfig.DEFAULT, Bytes.wrap(Hashes.sha1(info)), OURS);
        offers(1, info.length);
        say(1, answer(1, info));

        assertThat(outputs(TorrentOutput.Notify.class))
                .extracting(TorrentOutput.Notify::event)
                .hasOnlyElementsOfType(TorrentEvent.Useless.class);
    }

    /** Transmission would wait for a seed's first words, which it has got, and the seed for its wishes. */
    @Test
    void a_moment_after_the_first_words_something_more_is_said_once() {
        open(torrent(8, false), true);
        link(1, at(1), false, true);
        pass(2);
        assertThat(said(1, WireMessage.KeepAlive.class)).hasSize(1);
        pass(20);

        assertThat(said(1, WireMessage.KeepAlive.class)).hasSize(1);
    }
}

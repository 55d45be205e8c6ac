package dev.starling.internal.torrent.tracker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.Span;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** BEP 3, 12, 15, 23. */
class TrackerTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Endpoint TRACKER = Endpoint.parse("192.0.2.1:6969");
    private static final Endpoint PEER = Endpoint.parse("192.0.2.7:5000");

    private final SplittableRandom random = new SplittableRandom(4);
    private long nowNs = SECOND;

    private static Announce announce(int peer, long left, Announce.Event event) {
        byte[] id = new byte[20];
        id[0] = (byte) peer;
        return new Announce(Bytes.wrap(new byte[20]), Bytes.wrap(id), 6000 + peer, 0, 0, left, event, 50);
    }

    private <I, O> List<O> give(Machine<I, O> machine, I input) {
        List<O> out = new ArrayList<>();
        machine.handle(input, new Env<O>() {
            @Override
            public long nowNs() {
                return nowNs;
            }

            @Override
            public long epochMs() {
                return 0;
            }

            @Override
            public RandomGenerator random() {
                return random;
            }

            @Override
            public Span span() {
                return Span.NONE;
            }

            @Override
            public void out(O output) {
                out.add(output);
            }
        });
        return out;
    }

    @Test
    void what_stands_behind_an_answer_does_not_spoil_it() {
        byte[] body = Bytes.utf8("d8:intervali900e5:peers6:abcdefe \n<br>").toArray();

        assertThat(HttpTracker.parseResponse(body).peers()).hasSize(1);
    }

    @Test
    void peers_learn_of_each_other_until_they_leave() {
        TrackerTable table = new TrackerTable(10, 10);
        table.announce(announce(1, 0, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        Announce.Response second = table.announce(announce(2, 9, Announce.Event.STARTED), PEER.ip(), nowNs, random);

        assertThat(second.peers()).containsExactly(new Endpoint(PEER.ip(), 6001));
        assertThat(second.seeds()).isEqualTo(1);
        assertThat(second.leeches()).isEqualTo(1);
        table.announce(announce(1, 0, Announce.Event.STOPPED), PEER.ip(), nowNs, random);
        assertThat(table.announce(announce(2, 9, Announce.Event.NONE), PEER.ip(), nowNs, random)
                        .peers())
                .isEmpty();
    }

    @Test
    void the_entries_of_a_restarted_client_are_listed_once_and_do_not_lengthen_the_interval() {
        TrackerTable table = new TrackerTable(10, 10);
        for (int run = 1; run <= 6; run++) {
            assertThat(table.announce(announceAtPeerPort(run, Announce.Event.STARTED), PEER.ip(), nowNs, random)
                            .intervalSeconds())
                    .isEqualTo(60);
        }

        Announce.Response other = table.announce(announce(7, 9, Announce.Event.STARTED), TRACKER.ip(), nowNs, random);

        assertThat(other.peers()).containsExactly(PEER);
        assertThat(other.intervalSeconds()).isEqualTo(300);
    }

    @Test
    void a_client_stays_listed_when_another_one_with_the_same_endpoint_leaves() {
        TrackerTable table = new TrackerTable(10, 10);
        table.announce(announceAtPeerPort(1, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        table.announce(announceAtPeerPort(2, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        table.announce(announceAtPeerPort(2, Announce.Event.STOPPED), PEER.ip(), nowNs, random);

        assertThat(table.announce(announce(3, 9, Announce.Event.STARTED), TRACKER.ip(), nowNs, random)
                        .peers())
                .containsExactly(PEER);
    }

    private static Announce announceAtPeerPort(int peer, Announce.Event event) {
        Announce usual = announce(peer, 9, event);
        return new Announce(usual.infoHash(), usual.peerId(), PEER.port(), 0, 0, usual.left(), event, usual.wanted());
    }

    @Test
    void nobody_leaves_in_the_name_of_another() {
        TrackerTable table = new TrackerTable(10, 10);
        table.announce(announce(1, 0, Announce.Event.STARTED), PEER.ip(), nowNs, random);

        assertThat(table.announce(announce(1, 0, Announce.Event.STOPPED), TRACKER.ip(), nowNs, random)
                        .seeds())
                .isEqualTo(1);
    }

    @Test
    void a_silent_tracker_holds_up_its_tier_for_one_second_and_its_late_answer_counts() {
        Announcer announcer = new Announcer(List.of(List.of("a", "b", "c")));
        List<Announcer.AnnounceRequest> asked = new ArrayList<>();
        announcer.handle(new Announcer.Input.Start(), new TestEnv<>(nowNs, asked::add, random));
        assertThat(announcer.deadlineNs()).isEqualTo(nowNs + SECOND);
        TestEnv<Announcer.AnnounceRequest> later = new TestEnv<>(nowNs + SECOND, asked::add, random);
        announcer.handle(new Announcer.Input.Tick(), later);
        assertThat(asked).hasSize(2).doesNotHaveDuplicates();

        announcer.handle(new Announcer.Input.Answered(asked.getFirst().tracker(), 600), later);

        assertThat(announcer.deadlineNs()).isEqualTo(nowNs + 601 * SECOND);
    }

    @Test
    void an_http_announce_carries_the_key_and_the_tracker_id() {
        Bytes id = HttpTracker.trackerId(Bytes.utf8("\nd10:tracker id3:a be").toArray())
                .orElseThrow();

        assertThat(HttpTracker.announceUrl("http://t/announce", announce(1, 0, Announce.Event.NONE), 0xbeef, id))
                .endsWith("&key=0000BEEF&trackerid=a%20b");
    }

    @Test
    void a_web_page_is_not_a_trackers_answer() {
        assertThatThrownBy(() -> HttpTracker.parseResponse(Bytes.utf8("<html>").toArray()))
                .hasMessage("this is not a tracker's answer: it is a web page");
    }

    @Test
    void of_many_tiers_some_are_asked_at_once_and_all_in_the_end() {
        Announcer announcer = new Announcer(IntStream.range(0, 100)
                .mapToObj(tier -> List.of("udp://t" + tier))
                .toList());
        List<Announcer.AnnounceRequest> asked = new ArrayList<>();
        TestEnv<Announcer.AnnounceRequest> env = new TestEnv<>(nowNs, asked::add, random);
        announcer.handle(new Announcer.Input.Start(), env);
        assertThat(asked).hasSize(32);
        for (int i = 0; i < 100; i++) {
            announcer.handle(new Announcer.Input.Failed(asked.get(i).tracker()), env);
            announcer.handle(new Announcer.Input.Tick(), env);
        }

        assertThat(asked).hasSize(100).doesNotHaveDuplicates();
    }

    @Test
    void who_says_nothing_for_half_an_hour_is_gone() {
        TrackerTable table = new TrackerTable(10, 10);
        table.announce(announce(1, 0, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        nowNs += 40 * 60 * SECOND;

        assertThat(table.announce(announce(2, 9, Announce.Event.STARTED), PEER.ip(), nowNs, random)
                        .peers())
                .isEmpty();
    }

    @Test
    void by_datagrams_an_address_is_proven_before_it_gets_more_than_it_sent() {
        TrackerTable table = new TrackerTable(10, 100);
        for (int i = 3; i < 60; i++) {
            table.announce(announce(i, 5, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        }
        UdpTrackerMachine client = new UdpTrackerMachine(7);
        UdpTrackerServer server = new UdpTrackerServer(
                (asked, from) -> table.announce(asked, from.ip(), nowNs, random), Bytes.of((byte) 1));
        List<DatagramOutput<UdpTrackerMachine.Result>> said = give(
                client,
                new DatagramInput.Command<>(
                        new UdpTrackerMachine.Request(5, TRACKER, announce(1, 5, Announce.Event.STARTED))));
        List<Integer> asked = new ArrayList<>();
        List<Integer> answered = new ArrayList<>();
        while (said.getFirst() instanceof DatagramOutput.Send<UdpTrackerMachine.Result> send) {
            asked.add(send.data().length);
            DatagramOutput.Send<Void> back =
                    (DatagramOutput.Send<Void>) give(server, new DatagramInput.Received<Void>(0, PEER, send.data()))
                            .getFirst();
            answered.add(back.data().length);
            said = give(client, new DatagramInput.Received<>(0, TRACKER, back.data()));
        }

        assertThat(asked).containsExactly(16, 98);
        assertThat(answered.getFirst()).isEqualTo(16);
        assertThat(said.getFirst())
                .isInstanceOfSatisfying(
                        DatagramOutput.Notify.class,
                        told -> assertThat(((UdpTrackerMachine.Result.Answered) told.event())
                                        .answer()
                                        .peers())
                                .hasSize(50));
        // Somebody else with the same number gets nothing.
        byte[] stolen = new byte[98];
        assertThat(give(server, new DatagramInput.Received<Void>(0, PEER, stolen)))
                .isEmpty();
    }

    /** Asks until there is an answer; what was sent to the tracker. */
    private List<byte[]> talk(
            UdpTrackerMachine client, UdpTrackerServer server, UdpTrackerMachine.Request question, List<Object> told) {
        List<byte[]> asked = new ArrayList<>();
        List<DatagramOutput<UdpTrackerMachine.Result>> said = give(client, new DatagramInput.Command<>(question));
        while (said.getFirst() instanceof DatagramOutput.Send<UdpTrackerMachine.Result> send) {
            asked.add(send.data());
            DatagramOutput.Send<Void> back =
                    (DatagramOutput.Send<Void>) give(server, new DatagramInput.Received<Void>(0, PEER, send.data()))
                            .getFirst();
            said = give(client, new DatagramInput.Received<>(0, TRACKER, back.data()));
        }
        told.add(((DatagramOutput.Notify<UdpTrackerMachine.Result>) said.getFirst()).event());
        return asked;
    }

    private UdpTrackerServer server(TrackerTable table) {
        return new UdpTrackerServer(
                (asked, from) -> table.announce(asked, from.ip(), nowNs, random), Bytes.of((byte) 1));
    }

    @Test
    void a_tracker_is_told_what_stands_behind_its_port() {
        List<Object> told = new ArrayList<>();
        String path = "/announce?auth=" + "x".repeat(300);
        List<byte[]> asked = talk(
                new UdpTrackerMachine(7),
                server(new TrackerTable(10, 100)),
                new UdpTrackerMachine.Request(5, TRACKER, announce(1, 5, Announce.Event.STARTED), path),
                told);
        Bytes more = Bytes.of(asked.getLast(), 98, asked.getLast().length - 98);

        assertThat(more.slice(0, 2).hex()).isEqualTo("02ff");
        assertThat(more.slice(2, 257).text() + more.slice(259, more.length()).text())
                .isEqualTo(path);
        assertThat(told.getFirst()).isInstanceOf(UdpTrackerMachine.Result.Answered.class);
    }

    @Test
    void who_finds_nobody_asks_again_sooner_and_who_has_everything_does_not() {
        List<Object> told = new ArrayList<>();
        UdpTrackerServer server = server(new TrackerTable(10, 100));
        for (long left : new long[] {5, 0}) {
            talk(
                    new UdpTrackerMachine(7),
                    server,
                    new UdpTrackerMachine.Request(5, TRACKER, announce(1, left, Announce.Event.STARTED)),
                    told);
        }

        assertThat(told)
                .extracting(one ->
                        ((UdpTrackerMachine.Result.Answered) one).answer().intervalSeconds())
                .containsExactly(60, 900);
        byte[] alone = "d8:intervali1800e12:min intervali90e5:peers0:e".getBytes(StandardCharsets.US_ASCII);
        assertThat(HttpTracker.parseResponse(alone).intervalSeconds()).isEqualTo(90);
    }

    @Test
    void a_tracker_that_began_anew_is_asked_for_a_new_number() {
        UdpTrackerMachine client = new UdpTrackerMachine(7);
        UdpTrackerMachine.Request question =
                new UdpTrackerMachine.Request(5, TRACKER, announce(1, 5, Announce.Event.NONE));
        talk(client, server(new TrackerTable(10, 100)), question, new ArrayList<>());
        assertThat(((DatagramOutput.Send<?>) give(client, new DatagramInput.Command<>(question))
                                .getFirst())
                        .data())
                .hasSize(98);
        nowNs = client.deadlineNs();

        assertThat(((DatagramOutput.Send<?>)
                                give(client, new DatagramInput.Tick<>()).getFirst())
                        .data())
                .hasSize(16);
    }

    @Test
    void how_many_take_part_is_told_to_who_does_not() {
        TrackerTable table = new TrackerTable(10, 100);
        table.announce(announce(1, 5, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        table.announce(announce(2, 0, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        table.announce(announce(3, 0, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        UdpTrackerServer server = server(table);
        byte[] connect =
                ByteBuffer.allocate(16).putLong(0x41727101980L).putLong(9).array();
        long proof = ByteBuffer.wrap(
                        ((DatagramOutput.Send<?>) give(server, new DatagramInput.Received<Void>(0, PEER, connect))
                                        .getFirst())
                                .data())
                .getLong(8);
        // Two minutes later it is still good.
        nowNs += 120 * SECOND;
        byte[] question = ByteBuffer.allocate(56)
                .putLong(proof)
                .putInt(2)
                .putInt(9)
                .put(new byte[20])
                .put((byte) 1)
                .array();
        byte[] answer = ((DatagramOutput.Send<?>) give(server, new DatagramInput.Received<Void>(0, PEER, question))
                        .getFirst())
                .data();

        assertThat(ByteBuffer.wrap(answer).asIntBuffer()).isEqualTo(IntBuffer.wrap(new int[] {2, 9, 2, 0, 1, 0, 0, 0}));
        assertThat(table.swarms()).isOne();
    }

    @Test
    void a_tracker_that_does_not_answer_is_asked_three_times_and_given_up() {
        UdpTrackerMachine client = new UdpTrackerMachine(7);
        List<DatagramOutput<UdpTrackerMachine.Result>> said = give(
                client,
                new DatagramInput.Command<>(
                        new UdpTrackerMachine.Request(5, TRACKER, announce(1, 5, Announce.Event.STARTED))));
        int asked = 0;
        while (said.getFirst() instanceof DatagramOutput.Send) {
            asked++;
            nowNs = client.deadlineNs();
            said = give(client, new DatagramInput.Tick<>());
        }

        assertThat(asked).isEqualTo(3);
        assertThat(said)
                .containsExactly(
                        new DatagramOutput.Notify<>(new UdpTrackerMachine.Result.Failed(5, "no answer", false)));
    }

    @Test
    void each_tier_has_one_tracker_that_is_asked_and_others_in_its_place() {
        Announcer announcer = new Announcer(List.of(List.of("a1", "a2"), List.of("b")));
        List<Announcer.AnnounceRequest> first = give(announcer, new Announcer.Input.Start());
        assertThat(first).hasSize(2).allMatch(ask -> ask.event() == Announce.Event.STARTED);

        String silent = first.getFirst().tracker();
        List<Announcer.AnnounceRequest> instead = give(announcer, new Announcer.Input.Failed(silent));
        assertThat(instead)
                .singleElement()
                .matches(ask -> ask.tracker().startsWith("a") && !ask.tracker().equals(silent));
        give(announcer, new Announcer.Input.Answered(instead.getFirst().tracker(), 900));
        give(announcer, new Announcer.Input.Answered("b", 1));

        // Whoever wants to be asked each second is asked each minute.
        assertThat(announcer.deadlineNs()).isEqualTo(nowNs + 60 * SECOND);
        assertThat(give(announcer, new Announcer.Input.Completed()))
                .containsExactly(
                        new Announcer.AnnounceRequest(instead.getFirst().tracker(), Announce.Event.COMPLETED),
                        new Announcer.AnnounceRequest("b", Announce.Event.COMPLETED));
    }

    @Test
    void questions_by_http_come_back_as_they_were_asked() {
        Announce asked = new Announce(
                Bytes.fromHex("c12fe1c06bba254a9dc9f519b335aa7c1367a88a"),
                Bytes.utf8("-SG0100-abcdefghijkl"),
                6881,
                1,
                2,
                3,
                Announce.Event.COMPLETED,
                40);
        String question = HttpTracker.announceUrl("http://t/announce?key=1", asked);

        assertThat(question).startsWith("http://t/announce?key=1&info_hash=%c1%2f%e1");
        assertThat(HttpTracker.parseRequest(question.substring(question.indexOf('?') + 1)))
                .isEqualTo(asked);
        assertThatThrownBy(() -> HttpTracker.parseRequest("info_hash=x")).hasMessageContaining("20 bytes");
    }

    @Test
    void answers_by_http_have_peers_in_either_form_or_a_reason() {
        Announce.Response answer = new Announce.Response(900, 3, 4, List.of(PEER, Endpoint.parse("[2001:db8::7]:80")));
        byte[] old = "d8:intervali5e5:peersld2:ip9:192.0.2.74:porti5000eeee".getBytes(StandardCharsets.US_ASCII);

        assertThat(HttpTracker.parseResponse(HttpTracker.encode(answer))).isEqualTo(answer);
        assertThat(HttpTracker.parseResponse(old).peers()).containsExactly(PEER);
        assertThatThrownBy(() -> HttpTracker.parseResponse(HttpTracker.refusal("not here")))
                .hasMessage("it refuses: not here");
    }

    /** aria2 does so with a magnet link. */
    @Test
    void who_says_that_nothing_is_left_hears_of_seeds_too_after_all_others() {
        TrackerTable table = new TrackerTable(10, 10);
        table.announce(announce(1, 0, Announce.Event.STARTED), PEER.ip(), nowNs, random);
        table.announce(announce(2, 9, Announce.Event.STARTED), PEER.ip(), nowNs, random);

        assertThat(table.announce(announce(3, 0, Announce.Event.STARTED), PEER.ip(), nowNs, random)
                        .peers())
                .containsExactly(new Endpoint(PEER.ip(), 6002), new Endpoint(PEER.ip(), 6001));
    }

    @Test
    void the_size_of_a_swarm_is_told_by_http() {
        Bytes swarm =
                HttpTracker.parseScrape("key=1&info_hash=" + "%61".repeat(20)).getFirst();

        assertThat(HttpTracker.encodeScrape(Map.of(swarm, new Announce.Response(900, 2, 3, List.of()))))
                .asString()
                .isEqualTo("d5:filesd20:" + "a".repeat(20) + "d8:completei2e10:downloadedi0e10:incompletei3eeee");
    }

    @Test
    void peers_with_host_names_are_counted_as_skipped() {
        byte[] body = "d5:peersld2:ip9:192.0.2.74:porti5000eed2:ip11:example.org4:porti1eeee"
                .getBytes(StandardCharsets.US_ASCII);

        assertThat(HttpTracker.parseResponse(body).peers()).containsExactly(PEER);
        assertThat(HttpTracker.skippedPeers(body)).isEqualTo(1);
    }
}

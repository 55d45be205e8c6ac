package dev.starling.internal.torrent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.torrent.dht.DhtCommand;
import dev.starling.internal.torrent.dht.DhtEvent;
import dev.starling.internal.torrent.dht.DhtMachine;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Bencoded;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** BEP 5 among many nodes, in virtual time. */
class DhtTest {
    private static final Bytes SWARM = Bytes.wrap(Hashes.sha1(new byte[] {7}));

    private final SimulatedWorld world = SimulatedWorld.seeded(21);

    @AfterEach
    void close() {
        world.close();
    }

    private <C, E> DatagramRun<C> run(
            Machine<DatagramInput<C>, DatagramOutput<E>> machine, Consumer<? super E> events) {
        DatagramRun<C> run = world.newDatagramDriver()
                .open(new DatagramJob<>(
                        "node", machine, List.of(Endpoint.parse("0.0.0.0:6881")), 2_000, events, broken -> {
                            throw new AssertionError(broken);
                        }));
        run.begin();
        return run;
    }

    private DatagramRun<DhtCommand> node(int number, List<DhtEvent> news) {
        Bytes id = Bytes.wrap(Hashes.sha1(Bytes.utf8("node " + number).backingArray()));
        return run(new DhtMachine(id, id, false), news::add);
    }

    @Test
    @Tag("slow")
    void who_takes_part_in_a_swarm_is_found_among_two_hundred() {
        List<DhtEvent> news = new ArrayList<>();
        List<DatagramRun<DhtCommand>> nodes = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            nodes.add(node(i, i == 199 ? news : new ArrayList<>()));
            Endpoint first = nodes.getFirst().local(0);
            if (i > 0) {
                nodes.get(i).command(new DhtCommand.AddNodes(List.of(first)));
            }
        }
        world.run(Duration.ofSeconds(30));
        nodes.get(50).command(new DhtCommand.Seek(SWARM, 7777));
        world.run(Duration.ofSeconds(10));
        nodes.get(199).command(new DhtCommand.Seek(SWARM, 0));
        world.run(Duration.ofSeconds(10));

        assertThat(news)
                .filteredOn(DhtEvent.Found.class::isInstance)
                .isNotEmpty()
                .allSatisfy(one -> assertThat(((DhtEvent.Found) one).peers())
                        .containsExactly(new Endpoint(nodes.get(50).local(0).ip(), 7777)));
        assertThat(news)
                .last()
                .isInstanceOfSatisfying(
                        DhtEvent.LookupDone.class,
                        over -> assertThat(over.responded()).isBetween(8, 40));
    }

    /** Sends one datagram and counts what comes back. */
    private static final class Stranger implements Machine<DatagramInput<byte[]>, DatagramOutput<byte[]>> {
        private final Endpoint to;

        Stranger(Endpoint to) {
            this.to = to;
        }

        @Override
        public void handle(DatagramInput<byte[]> input, Env<? super DatagramOutput<byte[]>> env) {
            if (input instanceof DatagramInput.Command<byte[]>(byte[] said)) {
                env.out(new DatagramOutput.Send<>(0, to, said));
            } else if (input instanceof DatagramInput.Received<byte[]> in) {
                env.out(new DatagramOutput.Notify<>(in.data()));
            }
        }
    }

    @Test
    void a_stranger_gets_three_times_what_he_sent_at_most() {
        List<DatagramRun<DhtCommand>> nodes = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            nodes.add(node(i, new ArrayList<>()));
            nodes.get(i)
                    .command(new DhtCommand.AddNodes(List.of(nodes.getFirst().local(0))));
        }
        world.run(Duration.ofSeconds(10));
        List<byte[]> answers = new ArrayList<>();
        DatagramRun<byte[]> stranger = run(new Stranger(nodes.getFirst().local(0)), answers::add);
        for (String method : List.of("ping", "find_node", "get_peers", "vote", "announce_peer")) {
            byte[] question = Bencode.table(Map.of(
                    "t", Bencode.text("aa"),
                    "y", Bencode.text("q"),
                    "q", Bencode.text(method),
                    // So that he is not asked back.
                    "ro", Bencode.number(1),
                    "a",
                            Bencode.table(Map.of(
                                    "id", Bencode.bytes(SWARM),
                                    "target", Bencode.bytes(SWARM),
                                    "info_hash", Bencode.bytes(SWARM)))));
            stranger.command(question);
            world.run(Duration.ofSeconds(1));

            assertThat(answers.getLast().length).as(method).isLessThanOrEqualTo(3 * question.length);
        }

        assertThat(answers).hasSize(5);
        assertThat(Bencoded.read(answers.get(1), 50)
                        .get("r")
                        .orElseThrow()
                        .bytes("nodes")
                        .length())
                .isPositive();
        assertThat(Bencoded.read(answers.get(3), 50).items("e").getFirst().number())
                .contains(204L);
        // Nothing is kept of who shows no token.
        assertThat(Bencoded.read(answers.get(4), 50).items("e").getFirst().number())
                .contains(203L);
    }
}

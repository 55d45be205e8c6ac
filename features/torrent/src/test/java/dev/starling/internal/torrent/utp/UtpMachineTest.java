package dev.starling.internal.torrent.utp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.testing.TestEnv;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** BEP 29 between two machines, on a line of 20 ms that loses what it is told to. */
class UtpMachineTest {
    private static final long MS = 1_000_000L;
    private static final long SECOND = 1_000 * MS;
    private static final int HEAD_BYTES = 20;

    private record Datagram(long atNs, int number, Side to, byte[] data) {
        int kind() {
            return data[0] >> 4;
        }
    }

    private final class Side {
        final Endpoint at;
        final UtpMachine machine = new UtpMachine();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        final List<String> closed = new ArrayList<>();
        final List<Datagram> sent = new ArrayList<>();
        int stream;

        Side(String at) {
            this.at = Endpoint.parse(at);
        }

        void give(DatagramInput<UtpCommand> input) {
            machine.handle(input, new TestEnv<DatagramOutput<UtpEvent>>(nowNs, this::told, random));
        }

        void wish(UtpCommand wish) {
            give(new DatagramInput.Command<>(wish));
        }

        private void told(DatagramOutput<UtpEvent> output) {
            if (output instanceof DatagramOutput.Send<UtpEvent> send) {
                Datagram made = new Datagram(nowNs + 20 * MS, number++, this == a ? b : a, send.data());
                sent.add(made);
                if (!lost.test(made)) {
                    line.add(made);
                }
            } else if (output instanceof DatagramOutput.Notify<UtpEvent>(UtpEvent event)) {
                switch (event) {
                    case UtpEvent.Opened e -> stream = e.stream();
                    case UtpEvent.Received e -> received.writeBytes(e.data());
                    case UtpEvent.Closed e -> closed.add(e.code());
                    case UtpEvent.Sent unused -> {}
                    case UtpEvent.Ended unused -> {}
                }
            }
        }
    }

    private final SplittableRandom random = new SplittableRandom(5);
    private final PriorityQueue<Datagram> line =
            new PriorityQueue<>(Comparator.comparingLong(Datagram::atNs).thenComparingInt(Datagram::number));
    private Predicate<Datagram> lost = one -> false;
    private long nowNs = SECOND;
    private int number;
    private final Side a = new Side("192.0.2.1:1");
    private final Side b = new Side("192.0.2.2:2");

    private void run(long untilNs) {
        while (true) {
            long next = Math.min(a.machine.deadlineNs(), b.machine.deadlineNs());
            next = line.isEmpty() ? next : Math.min(next, line.peek().atNs());
            if (next > untilNs) {
                nowNs = untilNs;
                return;
            }
            nowNs = Math.max(nowNs, next);
            if (!line.isEmpty() && line.peek().atNs() <= nowNs) {
                Datagram one = line.remove();
                one.to().give(new DatagramInput.Received<>(0, one.to() == a ? b.at : a.at, one.data()));
            }
            for (Side side : List.of(a, b)) {
                if (side.machine.deadlineNs() <= nowNs) {
                    side.give(new DatagramInput.Tick<>());
                }
            }
        }
    }

    private void connect() {
        a.wish(new UtpCommand.Dial(1, b.at));
        a.wish(new UtpCommand.Write(1, new byte[1]));
        run(nowNs + SECOND);
        assertThat(b.received.size()).isOne();
    }

    @Test
    void a_lost_packet_is_not_repeated_for_every_three_that_were_under_way_behind_it() {
        connect();
        Predicate<Datagram> chosen = one -> one.kind() == 0 && one.data()[16] == 1 && one.data()[17] == 0;
        lost = one -> chosen.test(one) && a.sent.stream().filter(chosen).count() == 1;
        a.wish(new UtpCommand.Write(1, new byte[1_000_000]));
        run(nowNs + 4 * SECOND);

        assertThat(b.received.size()).isEqualTo(1_000_001);
        assertThat(a.sent.stream().filter(chosen).count()).isBetween(2L, 3L);
    }

    @Test
    void a_line_that_was_dead_for_a_moment_costs_one_silence_and_not_one_for_each_packet() {
        connect();
        a.wish(new UtpCommand.Write(1, new byte[3_000_000]));
        run(nowNs + 300 * MS);
        long deadNs = nowNs;
        lost = one -> nowNs < deadNs + 200 * MS;
        run(nowNs + 4 * SECOND);

        assertThat(b.received.size()).isEqualTo(3_000_001);
    }

    @Test
    void nothing_is_sent_while_the_other_side_takes_nothing_and_all_goes_on_afterwards() {
        connect();
        b.wish(new UtpCommand.Reading(b.stream, false));
        a.wish(new UtpCommand.Write(1, new byte[5_000_000]));
        run(nowNs + 10 * SECOND);
        a.sent.clear();
        run(nowNs + 120 * SECOND);
        assertThat(a.sent).hasSizeLessThan(60);
        assertThat(a.closed).isEmpty();

        // The word that there is room again is lost.
        lost = one -> one.to() == a;
        b.wish(new UtpCommand.Reading(b.stream, true));
        run(nowNs + 30 * MS);
        lost = one -> false;
        run(nowNs + 100 * SECOND);
        assertThat(b.received.size()).isEqualTo(5_000_001);
    }

    @Test
    void who_sends_more_than_there_is_room_for_is_not_kept() {
        connect();
        b.wish(new UtpCommand.Reading(b.stream, false));
        Datagram like = a.sent.getLast();
        int seq = 2;
        for (int i = 0; i < 4_000; i++) {
            seq++;
            byte[] data = new byte[HEAD_BYTES + 1_380];
            System.arraycopy(like.data(), 0, data, 0, HEAD_BYTES);
            data[0] = 1;
            data[1] = 0;
            data[16] = (byte) (seq >> 8);
            data[17] = (byte) seq;
            b.give(new DatagramInput.Received<>(0, a.at, data));
        }
        b.received.reset();
        b.wish(new UtpCommand.Reading(b.stream, true));

        assertThat(b.received.size()).isBetween(1 << 20, 2 << 20);
    }

    @Test
    void a_stream_on_which_nobody_speaks_is_kept_open_in_routers() {
        connect();
        a.sent.clear();
        b.sent.clear();
        run(nowNs + 100 * SECOND);

        for (Side side : List.of(a, b)) {
            assertThat(side.sent).hasSize(3).allMatch(one -> one.data().length == HEAD_BYTES);
            assertThat(side.closed).isEmpty();
        }
    }

    @Test
    void who_goes_on_with_a_stream_that_is_not_here_learns_it_at_once() {
        connect();
        UtpMachine again = new UtpMachine();
        List<byte[]> answers = new ArrayList<>();
        a.wish(new UtpCommand.Write(1, new byte[5]));
        again.handle(
                new DatagramInput.Received<>(0, a.at, a.sent.getLast().data()),
                new TestEnv<DatagramOutput<UtpEvent>>(
                        nowNs, out -> answers.add(((DatagramOutput.Send<UtpEvent>) out).data())));
        assertThat(answers).hasSize(1);
        a.give(new DatagramInput.Received<>(0, b.at, answers.getFirst()));

        assertThat(a.closed).containsExactly("reset");
        assertThat(a.machine.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Test
    void packets_that_are_read_in_one_go_share_acknowledgements_and_none_waits() {
        connect();
        a.wish(new UtpCommand.Write(1, new byte[1_000_000]));
        run(nowNs + 4 * SECOND);
        b.sent.clear();
        b.received.reset();
        a.wish(new UtpCommand.Write(1, new byte[20 * 1_380]));
        assertThat(line).hasSize(20);
        for (int i = 0; i < 20; i++) {
            b.give(new DatagramInput.Received<>(0, a.at, line.remove().data()));
        }
        assertThat(b.sent).hasSize(1);

        run(nowNs);
        assertThat(b.sent).hasSize(2);
        assertThat(b.received.size()).isEqualTo(20 * 1_380);
    }

    @Test
    void one_acknowledgement_of_three_later_packets_has_a_lost_one_repeated() {
        connect();
        a.wish(new UtpCommand.Write(1, new byte[100_000]));
        run(nowNs + 4 * SECOND);
        a.wish(new UtpCommand.Write(1, new byte[4 * 1_380]));
        line.remove();
        for (int i = 0; i < 3; i++) {
            b.give(new DatagramInput.Received<>(0, a.at, line.remove().data()));
        }
        a.sent.clear();
        a.give(new DatagramInput.Received<>(0, b.at, b.sent.getLast().data()));

        assertThat(a.sent).hasSize(1);
    }

    @Test
    void what_came_just_before_a_reset_is_delivered() {
        connect();
        a.wish(new UtpCommand.Write(1, new byte[9]));
        a.wish(new UtpCommand.Abort(1));
        for (int i = 0; i < 2; i++) {
            b.give(new DatagramInput.Received<>(0, a.at, line.remove().data()));
        }

        assertThat(b.closed).containsExactly("reset");
        assertThat(b.received.size()).isEqualTo(10);
    }
}

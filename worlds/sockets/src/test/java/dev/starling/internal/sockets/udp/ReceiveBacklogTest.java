package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class ReceiveBacklogTest {
    private static final byte CAN_WAIT = 1;
    private static final byte URGENT = 0;

    /** Tells the second byte of each datagram. */
    private static final class Sorting implements Machine<DatagramInput<String>, DatagramOutput<String>> {
        @Override
        public void handle(DatagramInput<String> input, Env<? super DatagramOutput<String>> env) {
            if (input instanceof DatagramInput.Received<String> received) {
                env.out(TestLoop.tell("" + (received.data()[1] & 0xff)));
            }
        }

        static boolean canWait(byte[] datagram) {
            return datagram[0] == CAN_WAIT;
        }
    }

    @Test
    void behind_a_round_of_datagrams_an_urgent_one_overtakes_and_the_others_keep_their_order() throws Exception {
        int round = LoopOptions.DEFAULT.datagramsPerSocketAndRound();
        int waiting = 2 * round + 10;
        try (TestLoop test = new TestLoop();
                DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            for (int i = 0; i <= waiting; i++) {
                byte[] data = {i < waiting ? CAN_WAIT : URGENT, (byte) i};
                socket.send(new DatagramPacket(
                        data,
                        data.length,
                        socket.getLocalAddress(),
                        test.endpoint().port()));
            }
            test.loop.setLowPriority(Sorting::canWait);
            test.loop.start(new Sorting(), test.events::add, () -> {}, test.failures::add);
            List<Integer> order = new ArrayList<>();
            while (order.size() <= waiting) {
                order.add(Integer.valueOf(test.event()));
            }
            assertThat(order.remove(round)).isEqualTo(waiting);
            assertThat(order).isSorted();
        }
    }

    @Test
    void what_finds_no_room_is_counted_and_urgent_ones_need_none() {
        UdpCounters counts = new UdpCounters();
        List<Byte> handled = new ArrayList<>();
        ReceiveBacklog backlog =
                new ReceiveBacklog(Sorting::canWait, (socket, from, data) -> handled.add(data[0]), counts);
        for (int i = 0; i < ReceiveBacklog.WAITING_MAX + 5; i++) {
            backlog.received(0, TestLoop.ANY_PORT, new byte[] {CAN_WAIT});
        }
        backlog.received(0, TestLoop.ANY_PORT, new byte[] {URGENT});
        assertThat(handled).containsExactly(URGENT);
        assertThat(counts.byName()).containsEntry("socket.drop.receiveOverload", 5L);
        backlog.drain(Integer.MAX_VALUE);
        assertThat(handled).hasSize(ReceiveBacklog.WAITING_MAX + 1);
    }
}

package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.condition.OS;

/** Nobody can tell whether datagrams were sent in batches. */
@EnabledOnOs(OS.LINUX)
@EnabledForJreRange(min = JRE.JAVA_22, disabledReason = "batches need the foreign function API")
@Timeout(60)
@Tag("system")
class DatagramBatcherTest {
    private static final Endpoint HERE = new Endpoint(IpAddress.LOOPBACK, 0);
    private static final int[] LENGTHS = {0, 1, 40, 500, 501, 1100};

    private final List<List<byte[]>> inboxes = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    private SelectorPorts ports;
    private UdpCounters counts;
    private SocketTable table;

    @BeforeEach
    void be_busy() throws IOException {
        openBusy(HERE);
    }

    private Endpoint openBusy(Endpoint local) throws IOException {
        ports = new SelectorPorts(2048, 64);
        counts = ports.counts;
        table = new SocketTable(ports, LoopOptions.DEFAULT);
        Endpoint main = table.open(DatagramLoop.MAIN, local, 1 << 20, true);
        Endpoint deaf = table.open(9, HERE, 1, false);
        while (counts.get(UdpCounter.SENT_IN_BATCHES) == 0
                && !Thread.currentThread().isInterrupted()) {
            send(deaf, 100);
            table.flush();
        }
        table.close(9);
        return main;
    }

    @AfterEach
    void close() {
        table.closeAll();
        ports.close();
    }

    private void send(Endpoint to, int count) {
        for (int i = 0; i < count; i++) {
            table.send(DatagramLoop.MAIN, to, new byte[10]);
        }
    }

    private List<byte[]> received(int at, int count) throws IOException {
        List<NioPort> readable = new ArrayList<>();
        while (inboxes.get(at).size() < count && !Thread.currentThread().isInterrupted()) {
            ports.select(0, readable);
            readable.forEach(port -> table.receive(
                    port, (socket, from, data) -> inboxes.get(socket).add(data)));
        }
        List<byte[]> all = List.copyOf(inboxes.get(at));
        inboxes.get(at).clear();
        return all;
    }

    @Test
    void each_endpoint_gets_its_datagrams_whole_and_in_their_order_whatever_their_lengths() throws IOException {
        List<Endpoint> others = List.of(table.open(1, HERE, 1 << 20, false), table.open(2, HERE, 1 << 20, false));
        SplittableRandom random = new SplittableRandom(1);
        long before = counts.get(UdpCounter.SENT);
        for (int round = 1; round <= 100; round++) {
            List<List<byte[]>> sent = List.of(new ArrayList<>(), new ArrayList<>());
            int length = 1100;
            for (int i = 0; i < 90; i++) {
                length = random.nextInt(round) == 0 ? LENGTHS[random.nextInt(LENGTHS.length)] : length;
                byte[] data = new byte[length];
                random.nextBytes(data);
                int to = random.nextInt(8) / 7;
                sent.get(to).add(data);
                table.send(DatagramLoop.MAIN, others.get(to), data);
            }
            table.flush();
            for (int to = 0; to < 2; to++) {
                assertThat(received(to + 1, sent.get(to).size())).containsExactlyElementsOf(sent.get(to));
            }
        }
        assertThat(counts.get(UdpCounter.SENT) - before).isEqualTo(9_000);
        assertThat(counts.get(UdpCounter.SENT_IN_BATCHES)).isGreaterThan(4_500);
    }

    @Test
    void a_client_of_two_local_addresses_gets_each_response_from_the_address_that_it_has_asked() throws IOException {
        close();
        int port = openBusy(new Endpoint(IpAddress.ANY, 0)).port();
        List<NioPort> readable = new ArrayList<>();
        try (DatagramSocket client = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            client.setSoTimeout(20_000);
            for (byte host = 1; host <= 4; host++) {
                client.send(new DatagramPacket(new byte[] {host}, 1, new InetSocketAddress("127.0.0." + host, port)));
                ports.select(20_000_000_000L, readable);
                readable.forEach(socket -> table.receive(socket, table::send));
            }
            table.flush();
            for (int i = 0; i < 4; i++) {
                DatagramPacket response = new DatagramPacket(new byte[1], 1);
                client.receive(response);
                assertThat(response.getAddress().getHostAddress()).isEqualTo("127.0.0." + response.getData()[0]);
            }
        }
    }

    @Test
    void what_waits_leaves_before_the_socket_is_closed() throws IOException {
        Endpoint other = table.open(1, HERE, 1 << 20, false);
        send(other, 30);
        table.close(DatagramLoop.MAIN);
        assertThat(received(1, 30)).hasSize(30);
    }

    @Test
    void of_a_batch_that_is_refused_each_datagram_is_counted() {
        send(HERE, 30);
        send(new Endpoint(IpAddress.parse("::1"), 9), 30);
        table.flush();
        assertThat(counts.get(UdpCounter.SEND_UNREACHABLE)).isEqualTo(60);
    }

    @Test
    void a_way_that_has_refused_a_batch_gets_none_for_a_while() {
        send(HERE, SegmentOffload.REFUSED_FOR);
        table.flush();
        assertThat(counts.get(UdpCounter.BATCHES_REFUSED)).isEqualTo(1);
        send(HERE, 200);
        table.flush();
        assertThat(counts.get(UdpCounter.BATCHES_REFUSED)).isEqualTo(2);
    }
}

package dev.starling.internal.sockets.udp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import dev.starling.peer.protocol.DatagramJob;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The driver limits the sockets of every machine that is not a server. */
@Tag("system")
class DriverSocketLimitTest {
    private static final int LIMIT = LoopOptions.DEFAULT.sockets();

    /** Opens sockets until one fails or it has one more than the limit, and reports their number. */
    private static final Machine<DatagramInput<Void>, DatagramOutput<Integer>> GREEDY = (input, env) -> {
        if (input instanceof DatagramInput.SocketOpened<Void> opened) {
            int count = opened.socket() + 1;
            env.out(count > LIMIT ? new DatagramOutput.Notify<>(count) : new DatagramOutput.OpenSocket<>(count));
        } else if (input instanceof DatagramInput.SocketFailed<Void> failed) {
            env.out(new DatagramOutput.Notify<>(failed.socket()));
        }
    };

    private static @Nullable Integer socketsOf(boolean server) throws InterruptedException {
        BlockingQueue<Integer> counts = new LinkedBlockingQueue<>();
        try (UdpDatagramDriver driver = new UdpDatagramDriver(WorldClock.system(), LocalNetworks.DEFAULT)) {
            DatagramJob<Void, Integer> job = new DatagramJob<>(
                    "greedy", GREEDY, List.of(Endpoint.parse("127.0.0.1:0")), 2048, counts::add, broken -> {});
            driver.open(server ? job.asServer() : job).begin();
            return counts.poll(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void an_ordinary_machine_stops_at_the_limit() throws InterruptedException {
        assertThat(socketsOf(false)).isEqualTo(LIMIT);
    }

    @Test
    void a_server_may_exceed_it() throws InterruptedException {
        assertThat(socketsOf(true)).isEqualTo(LIMIT + 1);
    }
}

package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.net.RealWorld;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A protocol of an application's own, on sockets that it names, in either world: "what is my address?", asked until answered. */
@Timeout(60)
class OwnDatagramProtocolTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int DATAGRAM_BYTES_MAX = 64;

    /** Where it runs. */
    enum Place {
        REAL(RealWorld::open, "127.0.0.1:0"),
        SIMULATED(() -> SimulatedWorld.seeded(5).loss(0.3), "0.0.0.0:0");

        final Supplier<World> world;
        final Endpoint any;

        Place(Supplier<World> world, String any) {
            this.world = world;
            this.any = Endpoint.parse(any);
        }
    }

    /** Answers on its second socket, which is how the asker knows that it has one. */
    private record Mirror() implements Machine<DatagramInput<Endpoint>, DatagramOutput<String>> {
        @Override
        public void handle(DatagramInput<Endpoint> input, Env<? super DatagramOutput<String>> env) {
            if (input instanceof DatagramInput.Received<Endpoint>(int socket, Endpoint from, byte[] data)) {
                env.out(new DatagramOutput.Send<>(
                        socket + 1, from, Bytes.utf8(from.toString()).toArray()));
            }
        }
    }

    /** Asks a mirror that it is told, every tenth of a second. */
    private static final class Asker implements Machine<DatagramInput<Endpoint>, DatagramOutput<String>> {
        private static final long AGAIN_NS = 100_000_000;
        private Endpoint mirror = Endpoint.parse("0.0.0.0:0");
        private long askNs = Env.NEVER;

        @Override
        public void handle(DatagramInput<Endpoint> input, Env<? super DatagramOutput<String>> env) {
            switch (input) {
                case DatagramInput.Command<Endpoint>(Endpoint asked) -> {
                    mirror = asked;
                    askNs = env.nowNs();
                }
                case DatagramInput.Received<Endpoint>(int socket, Endpoint from, byte[] data) -> {
                    askNs = Env.NEVER;
                    env.out(new DatagramOutput.Notify<>(Bytes.wrap(data).text() + " says " + from));
                }
                case DatagramInput.Tick<Endpoint> tick -> {}
                case DatagramInput.SocketOpened<Endpoint> opened -> {}
                case DatagramInput.SocketFailed<Endpoint> failed -> {}
            }
            if (askNs <= env.nowNs()) {
                env.out(new DatagramOutput.Send<>(0, mirror, new byte[] {'?'}));
                askNs = env.nowNs() + AGAIN_NS;
            }
        }

        @Override
        public long deadlineNs() {
            return askNs;
        }
    }

    private static <C, E> DatagramJob<C, E> job(
            String name,
            Machine<DatagramInput<C>, DatagramOutput<E>> machine,
            List<Endpoint> sockets,
            java.util.function.Consumer<? super E> events) {
        return new DatagramJob<>(name, machine, sockets, DATAGRAM_BYTES_MAX, events, broken -> {
            throw new AssertionError(broken);
        });
    }

    @ParameterizedTest
    @EnumSource
    void a_machine_of_one_s_own_runs_on_the_sockets_that_it_names(Place place) {
        try (World world = place.world.get();
                DatagramDriver one = world.newDatagramDriver();
                DatagramDriver other = world.newDatagramDriver()) {
            DatagramRun<Endpoint> mirror =
                    one.open(job("mirror", new Mirror(), List.of(place.any, place.any), event -> {}));
            Pending<String> answer = world.pending();
            DatagramRun<Endpoint> asker = other.open(job("asker", new Asker(), List.of(place.any), answer::complete));
            mirror.begin();
            asker.begin();
            assertThat(asker.command(mirror.local(0))).isTrue();
            assertThat(answer.await(SOON)).contains(asker.local(0) + " says " + mirror.local(1));
            asker.close();
            assertThat(asker.command(mirror.local(0))).as("it is over").isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void a_port_that_is_taken_is_refused_with_a_reason(Place place) {
        try (World world = place.world.get();
                DatagramDriver one = world.newDatagramDriver()) {
            DatagramRun<Endpoint> first = one.open(job("first", new Mirror(), List.of(place.any), event -> {}));
            List<Endpoint> taken = List.of(first.local(0));
            assertThatThrownBy(() -> one.open(job("second", new Mirror(), taken, event -> {})))
                    .isInstanceOf(PeerException.class)
                    .hasMessageContaining(String.valueOf(first.local(0).port()));
        }
    }
}

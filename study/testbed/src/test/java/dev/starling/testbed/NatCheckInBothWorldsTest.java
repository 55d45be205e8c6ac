package dev.starling.testbed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Machine;
import dev.starling.internal.nat.behavior.Allocation;
import dev.starling.internal.nat.behavior.Kind;
import dev.starling.internal.nat.behavior.Mapping;
import dev.starling.internal.nat.behavior.NatReport;
import dev.starling.internal.nat.stun.NatCheckMachine;
import dev.starling.internal.nat.stun.StunServerMachine;
import dev.starling.net.RealWorld;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The same check asks the same server over real sockets and simulated ones. */
@Timeout(60)
@Tag("system")
class NatCheckInBothWorldsTest {
    private static final int DATAGRAM_BYTES_MAX = 2048;

    /** Where it runs. */
    enum Place {
        REAL(RealWorld::open, "127.0.0.1:0"),
        SIMULATED(() -> SimulatedWorld.seeded(5), "0.0.0.0:0");

        final Supplier<World> world;
        final Endpoint any;

        Place(Supplier<World> world, String any) {
            this.world = world;
            this.any = Endpoint.parse(any);
        }
    }

    private static <E> DatagramJob<Void, E> job(
            Machine<DatagramInput<Void>, DatagramOutput<E>> machine,
            List<Endpoint> sockets,
            Consumer<? super E> events) {
        return new DatagramJob<>("stun", machine, sockets, DATAGRAM_BYTES_MAX, events, broken -> {
            throw new AssertionError(broken);
        });
    }

    @ParameterizedTest
    @EnumSource
    void a_public_host_is_told_that_it_is_open(Place place) {
        try (World world = place.world.get();
                DatagramDriver one = world.newDatagramDriver();
                DatagramDriver other = world.newDatagramDriver()) {
            DatagramRun<Void> server = one.open(job(
                    new StunServerMachine(StunServerMachine.Config.DEFAULT),
                    List.of(place.any, place.any),
                    nothing -> {}));
            server.begin();
            Pending<NatReport> report = world.pending();
            other.open(job(
                            new NatCheckMachine(List.of(server.local(0)), List.of()),
                            List.of(place.any),
                            report::complete))
                    .begin();
            NatReport told = report.await(Duration.ofSeconds(20)).orElseThrow();
            assertThat(told.kind()).isEqualTo(Kind.OPEN);
            assertThat(told.mapping()).contains(Mapping.ENDPOINT_INDEPENDENT);
            assertThat(told.allocation()).contains(new Allocation.Preserved());
            assertThat(told.hairpin()).contains(true);
        }
    }
}

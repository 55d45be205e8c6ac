package dev.starling.seed;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.nat.turn.TurnClientMachine;
import dev.starling.internal.nat.turn.TurnClientMachine.Command;
import dev.starling.internal.nat.turn.TurnClientMachine.Event;
import dev.starling.internal.nat.turn.TurnServerMachine;
import dev.starling.internal.nat.turn.TurnUsers;
import dev.starling.net.RealWorld;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import dev.starling.peer.protocol.LocalNetwork;
import dev.starling.sim.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Only the configured limit and the operating system bound the allocations of a seed's TURN server. */
class TurnCapacityTest {
    /** Requests an allocation, and closes the client without deleting the allocation. */
    private static Event allocate(World world, DatagramDriver host, Endpoint server, Endpoint local) {
        Pending<Event> result = world.pending();
        try (DatagramRun<Command> run = host.open(new DatagramJob<Command, Event>(
                "turn",
                new TurnClientMachine(server, "ann", "secret"),
                List.of(local),
                2048,
                result::complete,
                broken -> {}))) {
            run.begin();
            return result.await(ofSeconds(60)).orElseThrow();
        }
    }

    @Test
    @Tag("system")
    void a_raised_limit_admits_more_allocations_than_a_peer_may_have_sockets() {
        int allocations = 1200;
        TurnLimits limits = TurnLimits.DEFAULT
                .allocations(allocations)
                .allocationsPerUser(allocations)
                .bytesPerSecond(1 << 20)
                .requestsPerSecond(100_000);
        try (World world = RealWorld.open()) {
            Seed seed = Seed.start(
                    world,
                    options -> options.listen("127.0.0.1:0")
                            .turn(limits, ServicePolicy.OPEN)
                            .turnUser("ann", "secret"));
            Endpoint server = Endpoint.parse(seed.turnAddress());
            DatagramDriver host = world.newDatagramDriver();

            // The system may assign the port of a closed client again, and that client's allocation then conflicts.
            int granted = 0;
            for (int attempt = 0; granted < allocations && attempt < 2 * allocations; attempt++) {
                Event result = allocate(world, host, server, Endpoint.parse("127.0.0.1:0"));
                if (!(result instanceof Event.Ended ended && ended.code() == 437)) {
                    granted++;
                    assertThat(result).as("allocation %d", granted).isInstanceOf(Event.Borrowed.class);
                }
            }
            assertThat(granted).isEqualTo(allocations);
        }
    }

    @Test
    void a_relay_socket_that_the_system_refuses_is_not_blamed_on_the_limit_of_allocations() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            TurnUsers users = new TurnUsers("starling", Map.of("ann", "secret"), Optional.empty());
            List<Limit> reached = new ArrayList<>();
            StunServer server = new StunServer(
                    new ExhaustedDriver(world.newDatagramDriver()),
                    List.of(Endpoint.parse("0.0.0.0:3478"), Endpoint.parse("0.0.0.0:3479")),
                    false,
                    Optional.of(new TurnServerMachine(users, TurnLimits.DEFAULT, IpAddress.ANY)),
                    new SeedOptions(),
                    reached::add);

            Event result = allocate(
                    world, world.newDatagramDriver(), server.boundEndpoints().getFirst(), Endpoint.parse("0.0.0.0:0"));

            assertThat(result)
                    .isInstanceOfSatisfying(
                            Event.Ended.class, ended -> assertThat(ended.code()).isEqualTo(508));
            assertThat(reached).singleElement().satisfies(limit -> {
                assertThat(limit.name()).isEqualTo("turn-sockets");
                assertThat(limit.remedy()).contains("the limit of open files");
            });
        }
    }

    /** A driver whose machines can open no sockets besides their initial ones. */
    private record ExhaustedDriver(DatagramDriver driver) implements DatagramDriver {
        @Override
        public <C, E> DatagramRun<C> open(DatagramJob<C, E> job) {
            Machine<DatagramInput<C>, DatagramOutput<E>> machine = new Machine<>() {
                @Override
                public void handle(DatagramInput<C> input, Env<? super DatagramOutput<E>> env) {
                    if (input instanceof DatagramInput.SocketOpened<C> opened
                            && opened.socket() >= job.sockets().size()) {
                        job.machine().handle(new DatagramInput.SocketFailed<>(opened.socket(), "exhausted"), env);
                    } else {
                        job.machine().handle(input, env);
                    }
                }

                @Override
                public long deadlineNs() {
                    return job.machine().deadlineNs();
                }
            };
            return driver.open(new DatagramJob<>(
                    job.name(), machine, job.sockets(), job.datagramBytesMax(), job.events(), job.onFailure()));
        }

        @Override
        public Watch networks(Consumer<? super List<LocalNetwork>> watcher) {
            return driver.networks(watcher);
        }

        @Override
        public SortedMap<String, Long> counters() {
            return driver.counters();
        }

        @Override
        public void close() {
            driver.close();
        }
    }
}

package dev.starling.peer.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.identity.Identity;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.srp.SrpCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A world as the first release had them, which runs the machine itself, still carries a peer. */
@SuppressWarnings("deprecation")
class ReleasedWorldTest {
    private final List<SrpCommand> commands = new ArrayList<>();

    private final PeerDriver world = new PeerDriver() {
        @Override
        public boolean command(SrpCommand command) {
            return commands.add(command);
        }

        @Override
        public void onLoop(Runnable task) {
            task.run();
        }

        @Override
        public Endpoint localEndpoint() {
            return Endpoint.parse("192.0.2.1:9001");
        }

        @Override
        public void spawn(String name, Runnable body) {}

        @Override
        public WaitPoint waitPoint() {
            return new WaitPoint() {
                @Override
                public boolean await(BooleanSupplier done, Duration timeout) {
                    return done.getAsBoolean();
                }

                @Override
                public void signal() {}
            };
        }

        @Override
        public SortedMap<String, Long> counters() {
            return new TreeMap<>();
        }

        @Override
        public void close() {}
    };

    @Test
    void it_gets_the_machine_the_commands_and_hands_events_back() {
        PeerHost host = new PeerHost(
                Identity.generate(new SplittableRandom(1)), new PeerOptions().bootstrap("192.0.2.2:9001"), world);
        assertThat(host.machine().deadlineNs()).isPositive();
        host.start();
        host.listen();
        Peer peer = host.peer();
        assertThat(peer.localEndpoint()).hasToString("192.0.2.1:9001");
        peer.cluster("birds", "nest").publish("hello");
        assertThat(commands)
                .hasSize(3)
                .hasExactlyElementsOfTypes(
                        SrpCommand.AddBootstrap.class, SrpCommand.Join.class, SrpCommand.Publish.class);
        host.closed("the world is over");
        assertThat(peer.ready().isDone()).isTrue();
    }
}

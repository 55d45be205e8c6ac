package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.core.Bytes;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What an application hears of a group, and what it is told about its own messages. */
class GroupHandlersTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(9);
    private final List<PeerGroup> flock = new ArrayList<>();
    private final List<String> heard = new ArrayList<>();
    private final List<Peer> seeds = new ArrayList<>();

    @BeforeEach
    void three() {
        for (int i = 0; i < 2; i++) {
            seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000")));
        }
        for (int i = 0; i < 3; i++) {
            flock.add(peer().joinGroup("birds", "nest"));
        }
    }

    @AfterEach
    void end() {
        world.close();
    }

    private Peer peer() {
        return world.peer(options ->
                seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString())));
    }

    private static byte[] bytes(String text) {
        return Bytes.utf8(text).backingArray();
    }

    @Test
    void a_subscription_to_one_event_hears_no_other() {
        flock.getLast().subscribe("song", message -> heard.add(message.text()));
        world.run(Duration.ofSeconds(5));
        flock.getFirst().publish(PublishOptions.DEFAULT.event("song"), bytes("la"));
        flock.getFirst().publish(PublishOptions.DEFAULT.event("alarm"), bytes("hawk"));
        world.run(Duration.ofSeconds(10));
        assertThat(heard).containsExactly("la");
    }

    /** In the simulated world what a handler throws comes out of the run, so that a test fails of it. */
    @Test
    void a_handler_that_throws_hears_the_next_message() {
        flock.getLast().subscribe(message -> heard.add("number " + Integer.parseInt(message.text())));
        world.run(Duration.ofSeconds(5));
        flock.getFirst().publish("1");
        world.run(Duration.ofSeconds(2));
        flock.getFirst().publish("x");
        assertThatIllegalStateException()
                .isThrownBy(() -> world.run(Duration.ofSeconds(2)))
                .withCauseInstanceOf(NumberFormatException.class);
        flock.getFirst().publish("3");
        // Another run would throw the same failure.
        world.sleep(Duration.ofSeconds(2));
        assertThat(heard).containsExactly("number 1", "number 3");
    }

    @Test
    void a_publication_says_whether_any_member_of_its_group_is_known() {
        world.run(Duration.ofSeconds(5));
        Publication read = flock.getFirst().publish("hello");
        Peer mistaken = peer();
        Publication unread =
                mistaken.joinGroup("birds", "nets").publish(PublishOptions.DEFAULT.confirm(true), bytes("hello"));
        world.run(Duration.ofSeconds(10));
        assertThat(read.members()).isPositive();
        assertThat(unread.holders()).isPositive();
        assertThat(unread.members()).isZero();
    }
}

package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A reader with a store gets each message once, in whichever of its lives it asks for it. */
class UnreadTest {
    private static final Duration MOMENT = Duration.ofSeconds(10);
    private static final GroupKeys KEYS = GroupKeys.reference("club", "secret");
    private static final List<String> SAID = List.of("one", "two ".repeat(600), "three");

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer seed =
            world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000"));
    private final Identity reader = world.newIdentity();
    private final MemoryStore store = new MemoryStore();
    private final List<String> read = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private void say(GroupKeys keys) {
        Peer writer = world.peer(options -> options.bootstrap(seed.srpEndpoint().toString()));
        PeerGroup cluster = writer.joinGroup(keys);
        PublishOptions next = PublishOptions.DEFAULT;
        for (String text : SAID) {
            world.run(MOMENT);
            next = next.after(cluster.publish(next, Bytes.utf8(text).backingArray())
                    .stored()
                    .await(MOMENT)
                    .orElseThrow());
        }
        world.run(MOMENT);
    }

    /** What is read in one life. */
    private List<String> life(GroupKeys keys, Consumer<PeerGroup> subscribes) {
        read.clear();
        Peer peer = world.peer(
                reader,
                options -> options.bootstrap(seed.srpEndpoint().toString()).store(store));
        subscribes.accept(peer.joinGroup(keys));
        world.run(MOMENT);
        world.leave(peer);
        return List.copyOf(read);
    }

    private void all(PeerGroup cluster) {
        cluster.subscribe(message -> read.add(message.text()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_mistyped_secret_costs_no_message(boolean strict) {
        GroupKeys keys = strict ? KEYS.strict() : KEYS;
        say(keys);
        assertThat(life(GroupKeys.derive("club", "secert"), this::all)).isEmpty();
        assertThat(life(keys, this::all)).isEqualTo(SAID);
        assertThat(life(keys, this::all)).isEmpty();
    }

    @Test
    void who_reads_one_in_each_life_gets_all() {
        say(KEYS);
        List<String> all = new ArrayList<>();
        for (int i = 0; i <= SAID.size(); i++) {
            all.addAll(life(KEYS, cluster -> {
                AtomicReference<Subscription> own = new AtomicReference<>();
                own.set(cluster.subscribe(message -> {
                    read.add(message.text());
                    own.get().close();
                }));
            }));
        }
        assertThat(all).isEqualTo(SAID);
    }

    @Test
    void what_was_left_waits_for_a_subscription_that_comes_late_and_keeps_its_causal_order() {
        say(KEYS);
        life(KEYS, cluster -> cluster.subscribe("another event", message -> read.add(message.text())));
        assertThat(life(KEYS, cluster -> {
                    world.run(MOMENT);
                    cluster.subscribeInOrder(Duration.ofHours(1), message -> read.add(message.text()));
                }))
                .isEqualTo(SAID);
    }

    @Test
    void a_store_of_the_first_release_delivers_nothing_again() {
        say(KEYS);
        life(KEYS, cluster -> {});
        store.protocolStore("srp-read").writeBlob(Bytes.EMPTY);
        assertThat(life(KEYS, this::all)).isEmpty();
        assertThat(life(KEYS, this::all)).isEmpty();
    }

    @Test
    void own_messages_are_not_delivered_in_the_next_life() {
        life(KEYS, cluster -> cluster.publish("mine"));
        assertThat(life(KEYS, this::all)).isEmpty();
    }

    @Test
    @Tag("slow")
    void a_backlog_longer_than_a_subscription_s_queue_comes_whole() {
        GroupKeys keys = KEYS.strict();
        Peer writer = world.peer(options -> options.bootstrap(seed.srpEndpoint().toString()));
        PeerGroup cluster = writer.joinGroup(keys);
        life(keys, unheard -> {
            for (int i = 0; i < 4200; i++) {
                cluster.publish("line " + i);
                world.run(Duration.ofMillis(10));
            }
        });
        assertThat(life(keys, late -> {
                    world.run(MOMENT);
                    all(late);
                }))
                .hasSize(4200);
    }
}

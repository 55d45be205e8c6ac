package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Pending;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a group offers beyond messages as they come: causal order, a message by its id, and new keys. */
class OrderAndRotationTest {
    private static final Duration MOMENT = Duration.ofSeconds(5);
    private static final GroupKeys KEYS = GroupKeys.derive("club", "secret").strict();

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer seed =
            world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000"));
    private final Peer ann = peer(config -> config);
    private final Peer bob = peer(config -> config);
    private final List<String> read = new ArrayList<>();

    private Peer peer(UnaryOperator<SrpConfig> change) {
        Peer peer = world.peer(options -> options.listen("0.0.0.0:0")
                .bootstrap(seed.srpEndpoint().toString())
                .srp(change));
        peer.joinGroup(KEYS);
        world.run(MOMENT);
        return peer;
    }

    @AfterEach
    void close() {
        world.close();
    }

    private static Bytes say(Peer peer, String text, PublishOptions options) {
        return peer.joinGroup(KEYS)
                .publish(options, Bytes.utf8(text).backingArray())
                .stored()
                .await(MOMENT)
                .orElseThrow();
    }

    @Test
    void a_chain_is_read_in_its_order_where_it_arrives_in_any() {
        List<String> arrived = new ArrayList<>();
        bob.joinGroup(KEYS).subscribe(message -> arrived.add(message.text()));
        bob.joinGroup(KEYS).subscribeInOrder(Duration.ofSeconds(30), message -> read.add(message.text()));
        world.jitter(Duration.ofMillis(200));
        List<String> said = new ArrayList<>();
        PublishOptions next = PublishOptions.DEFAULT;
        for (int i = 0; i < 20; i++) {
            said.add("line " + i);
            next = next.after(say(ann, said.getLast(), next));
        }
        world.run(MOMENT);
        assertThat(arrived).hasSize(20).isNotEqualTo(said);
        assertThat(read).isEqualTo(said);
    }

    @Test
    void nothing_waits_for_an_own_message_or_one_from_before_the_subscription() {
        bob.joinGroup(KEYS).subscribe(message -> {});
        Bytes early = say(ann, "early", PublishOptions.DEFAULT);
        world.run(MOMENT);
        bob.joinGroup(KEYS).subscribeInOrder(Duration.ofHours(1), message -> read.add(message.text()));
        Bytes own = say(bob, "question", PublishOptions.DEFAULT);
        say(ann, "answer", PublishOptions.DEFAULT.after(own));
        say(ann, "afterthought", PublishOptions.DEFAULT.after(early));
        world.run(MOMENT);
        assertThat(read).containsExactlyInAnyOrder("answer", "afterthought");
    }

    @Test
    void when_the_patience_ends_what_waits_comes_without_its_predecessor_and_in_order() {
        bob.joinGroup(KEYS).subscribeInOrder(Duration.ofSeconds(8), message -> read.add(message.text()));
        Bytes orphan = say(ann, "orphan", PublishOptions.DEFAULT.after(Bytes.fromHex("ab".repeat(32))));
        say(ann, "its child", PublishOptions.DEFAULT.after(orphan));
        world.run(Duration.ofSeconds(8));
        assertThat(read).isEmpty();
        world.run(Duration.ofSeconds(2));
        assertThat(read).containsExactly("orphan", "its child");
    }

    @Test
    void a_drain_reports_the_messages_that_wait_for_a_predecessor() {
        Subscription subscription =
                bob.joinGroup(KEYS).subscribeInOrder(Duration.ofHours(1), message -> read.add(message.text()));
        say(ann, "orphan", PublishOptions.DEFAULT.after(Bytes.fromHex("ab".repeat(32))));
        world.run(MOMENT);
        assertThat(subscription.drain(MOMENT).cutOff()).hasSize(1);
        assertThat(read).isEmpty();
    }

    @Test
    void a_message_is_fetched_by_its_id_from_the_own_cache_or_from_neighbours() {
        Bytes small = say(ann, "small", PublishOptions.DEFAULT);
        Bytes large = say(ann, "large ".repeat(600), PublishOptions.DEFAULT);
        world.run(MOMENT);
        PeerGroup late = peer(config -> config.repair(config.repair().none())).joinGroup(KEYS);
        assertThat(ann.joinGroup(KEYS).fetch(small).await(MOMENT).map(Message::text))
                .contains("small");
        assertThat(late.fetch(small).await(MOMENT).map(Message::text)).contains("small");
        assertThat(late.fetch(large).await(MOMENT).map(Message::text)).contains("large ".repeat(600));
        Pending<Message> missing = late.fetch(Bytes.fromHex("ab".repeat(32)));
        assertThat(missing.await(MOMENT)).isEmpty();
        missing.cancel();
    }

    @Test
    void a_cancelled_fetch_can_be_repeated() {
        Bytes id = say(ann, "wanted", PublishOptions.DEFAULT);
        world.run(MOMENT);
        PeerGroup late = peer(config -> config.repair(config.repair().none())).joinGroup(KEYS);
        assertThat(late.fetch(id).cancel()).isTrue();
        assertThat(late.fetch(id).await(MOMENT).map(Message::text)).contains("wanted");
    }

    @Test
    void new_keys_reach_those_whom_the_owner_names_and_nobody_else_is_believed() {
        Peer eve = peer(config -> config);
        Bytes owner = ann.identity().publicKey();
        List<GroupKeys> bobs = new ArrayList<>();
        List<GroupKeys> eves = new ArrayList<>();
        bob.joinGroup(KEYS).onRotation(owner, bobs::add);
        eve.joinGroup(KEYS).onRotation(owner, eves::add);
        bob.joinGroup(KEYS).subscribe(message -> read.add(message.text()));
        bob.joinGroup(KEYS).subscribeInOrder(MOMENT, message -> read.add(message.text()));
        GroupKeys next = GroupKeys.derive("club", "another secret").strict();
        List<Bytes> staying = List.of(bob.identity().publicKey());
        eve.joinGroup(KEYS).rotate(GroupKeys.derive("club", "eve's").strict(), staying);
        ann.joinGroup(KEYS).rotate(next, staying);
        world.run(MOMENT);
        assertThat(bobs).containsExactly(next);
        assertThat(eves).isEmpty();
        assertThat(read).as("new keys are no message").isEmpty();
        assertThatThrownBy(() -> ann.joinGroup(KEYS).rotate(KEYS, staying))
                .hasMessageContaining("no member would be excluded");
        assertThatThrownBy(() -> bob.joinGroup(KEYS).onRotation(Bytes.utf8("ann"), bobs::add))
                .hasMessageContaining("not an Ed25519 public key");
        assertThatThrownBy(() -> ann.joinOpenGroup("club").rotate(next, staying))
                .hasMessageContaining("GroupKeys.derive");
    }

    @Test
    void a_handler_that_takes_long_loses_nothing_while_something_waits() {
        Subscription ordered = bob.joinGroup(KEYS).subscribeInOrder(Duration.ofMillis(10), message -> {
            read.add(message.text());
            world.sleep(Duration.ofSeconds(10));
        });
        say(ann, "orphan", PublishOptions.DEFAULT.after(Bytes.fromHex("ab".repeat(32))));
        world.run(Duration.ofSeconds(9));
        say(ann, "next", PublishOptions.DEFAULT);
        world.run(MOMENT);
        assertThat(read).containsExactly("orphan", "next");
        assertThat(ordered.dropped()).isZero();
    }

    @Test
    void what_is_cached_reaches_a_subscription_that_is_a_moment_behind_its_join() {
        GroupKeys other = GroupKeys.derive("club", "another secret");
        ann.joinGroup(other).publish("cached");
        world.run(MOMENT);
        PeerGroup joined = bob.joinGroup(other);
        joined.subscribe("another event", message -> read.add("wrong"));
        world.run(Duration.ofMillis(100));
        joined.subscribe(message -> read.add(message.text()));
        joined.subscribeInOrder(MOMENT, message -> read.add(message.text() + ", in order"));
        world.run(Duration.ofMillis(100));
        joined.subscribe(message -> read.add("again"));
        world.run(MOMENT);
        assertThat(read).containsExactlyInAnyOrder("cached", "cached, in order");
    }

    @Test
    void a_rotation_waits_for_who_asks_for_it_later() {
        GroupKeys next = GroupKeys.derive("club", "next").strict();
        ann.joinGroup(KEYS).rotate(next, List.of(bob.identity().publicKey()));
        ann.joinGroup(KEYS).rotate(next, List.of(seed.identity().publicKey()));
        world.run(MOMENT);
        List<GroupKeys> told = new ArrayList<>();
        for (Peer owner : List.of(seed, ann, ann)) {
            bob.joinGroup(KEYS).onRotation(owner.identity().publicKey(), told::add);
            world.run(MOMENT);
        }
        assertThat(told).containsExactly(next);
    }
}

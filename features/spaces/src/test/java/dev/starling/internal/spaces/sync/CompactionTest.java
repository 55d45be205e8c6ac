package dev.starling.internal.spaces.sync;

import static dev.starling.spaces.Role.ADMINISTRATOR;
import static dev.starling.spaces.Role.KEEPER;
import static dev.starling.spaces.Role.READER;
import static dev.starling.spaces.Role.WRITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.documents.sync.DocumentAccess;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.content.Compaction;
import dev.starling.internal.spaces.content.Reference;
import dev.starling.internal.spaces.feeds.CommitHeader;
import dev.starling.internal.spaces.feeds.FeedHeader;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.feeds.Segment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The protocol's section on compaction. */
class CompactionTest {
    private static final Reference PHOTO = referenceTo(1);
    private static final Reference VIDEO = referenceTo(2);

    private final Device ann = Device.founder("ann");
    private final Device bob = ann.admit("bob", WRITER);

    private static Reference referenceTo(int file) {
        Bytes id = Device.identityOf("file" + file).publicKey();
        return new Reference(new Pin(id, 1000L * file), id);
    }

    private static int commitsOf(Device device) {
        return device.replica.feeds().all().stream()
                .filter(feed -> !feed.header().isSnapshot())
                .flatMap(feed -> feed.branches().stream())
                .mapToInt(branch -> branch.length() - branch.floor())
                .sum();
    }

    private static long snapshotsOf(Device device) {
        return device.replica.feeds().all().stream()
                .filter(feed -> feed.header().isSnapshot())
                .count();
    }

    private static Bytes authorAt(Device device, int index) {
        long client = DocumentAccess.CRDT
                .clientOf(device.document().text("text"), index)
                .orElseThrow();
        return device.contents.seatOf(client).orElseThrow();
    }

    /** Runs the attempts that an administrator's device makes by itself, and returns whether it has published one. */
    private static boolean compactIfDue(Device device) {
        int before = device.replica.roster().all(Body.Compact.class).size();
        device.contents.update();
        for (long at = device.compactor.deadlineNs(0); at != Env.NEVER; at = device.compactor.deadlineNs(at)) {
            Compaction attempt = device.compactor.start(at).orElseThrow();
            Device.build(attempt);
            device.compactor.finish(attempt);
            device.contents.update();
        }
        return device.replica.roster().all(Body.Compact.class).size() > before;
    }

    @Test
    void a_newcomer_gets_the_text_and_its_authors_from_a_keeper_that_has_dropped_the_commits() {
        Device box = ann.admit("box", KEEPER);
        ann.append("a");
        ann.meet(bob);
        bob.append("b");
        Device.settle(ann, bob, box);
        Device cat = ann.admit("cat", READER).withActsOnly();

        ann.compact();
        ann.meet(box);
        cat.meet(box);

        assertThat(commitsOf(box)).isZero();
        assertThat(cat.text()).isEqualTo("ab");
        assertThat(List.of(authorAt(cat, 0), authorAt(cat, 1))).containsExactly(ann.seat(), bob.seat());
        assertThat(cat.copy().text()).isEqualTo("ab");
        assertThat(cat.replica.dropped() + cat.droppedUpdates).isZero();
    }

    @Test
    void a_feed_continues_above_its_floor_and_offline_edits_inside_deleted_text_merge() {
        bob.append("hello world");
        ann.meet(bob);
        ann.edit(document -> document.text("text").delete(0, 11));
        ann.append("new");
        ann.compact();

        bob.edit(document -> document.text("text").insert(5, ","));
        Device.settle(ann, bob);

        assertThat(ann.text()).isEqualTo(",new").isEqualTo(bob.text());
        assertThat(ann.admit("cat", READER).text()).isEqualTo(",new");
        assertThat(commitsOf(bob)).isOne();
    }

    @Test
    void a_device_that_has_slept_through_several_compactions_gets_only_the_last_snapshot() {
        ann.append("0");
        ann.meet(bob);
        for (int i = 1; i <= 3; i++) {
            ann.append("" + i);
            ann.compact();
        }
        ann.append("4");

        bob.meet(ann);

        assertThat(bob.text()).isEqualTo("01234");
        assertThat(snapshotsOf(bob)).isOne();
        assertThat(bob.replica.bytes()).isEqualTo(ann.replica.bytes());
        assertThat(bob.meet(ann).bytes()).isLessThan(100);
    }

    @Test
    void an_unchanged_document_keeps_its_snapshot() {
        ann.edit("large", document -> document.text("text").insert(0, "x".repeat(100_000)));
        ann.compact();
        ann.meet(bob);

        ann.append("small");
        ann.compact();

        assertThat(ann.meet(bob).bytes()).isLessThan(2_000);
        assertThat(bob.document("large").text("text").length()).isEqualTo(100_000);
    }

    @Test
    @Tag("large")
    void a_snapshot_may_be_larger_than_a_segment() {
        for (int i = 0; i < 3; i++) {
            ann.edit(document -> document.array("list").push(new byte[7 << 19]));
        }
        ann.append(PHOTO.text());

        ann.compact();
        bob.meet(ann);

        assertThat(commitsOf(bob)).isZero();
        assertThat(bob.replica.bytes()).isGreaterThan(Segment.BYTES_MAX);
        assertThat(bob.text()).isEqualTo(PHOTO.text());
        assertThat(bob.replica.feeds().pins().all()).containsExactly(PHOTO.pin());
    }

    @Test
    void nothing_is_dropped_until_each_other_device_of_an_administrator_has_agreed() {
        Device cat = ann.admit("cat", ADMINISTRATOR);
        Device phone = ann.admitOwn("phone");
        ann.append("hello");

        ann.compact();
        Device.settle(ann, bob, cat);
        assertThat(List.of(commitsOf(ann), commitsOf(bob), commitsOf(cat))).containsOnly(1);

        Device.settle(phone, bob);
        Device.settle(ann, bob, cat);
        assertThat(List.of(commitsOf(ann), commitsOf(bob), commitsOf(cat))).containsOnly(0);
        assertThat(phone.text()).isEqualTo("hello");
    }

    @Test
    void an_uninformed_administrator_cannot_make_a_removed_writers_late_changes_final() {
        Device cat = ann.admit("cat", ADMINISTRATOR);
        bob.append("early");
        Device.settle(ann, bob, cat);
        cat.remove(bob);
        bob.append(" late");
        bob.meet(ann);

        ann.compact();
        Device.settle(ann, cat);

        assertThat(ann.text()).isEqualTo("early").isEqualTo(cat.text());
        assertThat(snapshotsOf(ann) + snapshotsOf(cat)).isZero();
    }

    @Test
    void withdrawn_commits_survive_a_compaction_and_can_be_restored_until_they_are_discarded() {
        Device cat = ann.admit("cat", WRITER);
        bob.append("early");
        Device.settle(ann, bob, cat);
        ann.remove(bob);
        ann.remove(cat);
        bob.append(" late");
        cat.append(VIDEO.text());
        ann.takeAllOf(bob);
        ann.takeAllOf(cat);

        ann.compact();
        assertThat(ann.text()).isEqualTo("early");
        assertThat(ann.replica.feeds().pins().all()).containsExactly(VIDEO.pin());
        ann.administration.restoreCommits(bob.seat());
        assertThat(ann.text()).isEqualTo("early late");

        ann.compact(/* discarding= */ true);
        ann.administration.restoreCommits(cat.seat());
        assertThat(ann.text()).isEqualTo("early late");
        assertThat(commitsOf(ann)).isZero();
        assertThat(ann.replica.feeds().pins().all()).isEmpty();
    }

    @Test
    void an_edit_that_builds_on_a_withdrawn_one_is_not_covered_and_stays_visible() {
        Device cat = ann.admit("cat", WRITER);
        bob.append("early");
        Device.settle(ann, bob, cat);
        ann.remove(bob);
        bob.append(" late");
        bob.meet(cat);
        cat.append(" cat");
        Device.settle(ann, cat);

        Compaction attempt = ann.compact();

        assertThat(attempt.isBlockedByWithdrawal()).isTrue();
        assertThat(ann.copy().text()).isEqualTo("early cat");
        ann.compact(/* discarding= */ true);
        assertThat(ann.copy().text()).isEqualTo("early cat");
        assertThat(commitsOf(ann)).isZero();
    }

    @Test
    void a_commit_that_waits_for_a_dependency_is_kept_and_applies_later() {
        Device cat = ann.admit("cat", WRITER);
        cat.append("cat");
        bob.edit("other", document -> document.map("map").set("before", true));
        bob.takeAllOf(cat);
        bob.append(" bob");
        bob.edit("other", document -> document.map("map").set("after", true));
        ann.takeFeed(bob, bob.own.current().orElseThrow().client());

        ann.compact();
        assertThat(commitsOf(ann)).isEqualTo(2);
        ann.meet(cat);

        assertThat(ann.text()).isEqualTo("cat bob");
        assertThat(ann.document("other").map("map").size()).isEqualTo(2);
        assertThat(ann.droppedUpdates).isZero();
    }

    @Test
    void an_administrator_does_not_compact_while_it_lacks_the_key_of_a_snapshot() {
        bob.append("early");
        Device.Link link = ann.invite(ADMINISTRATOR);
        ann.meet(bob);
        Device cat = new Device("cat");
        cat.join(link, bob);
        bob.append(" late");
        cat.meet(bob);
        // Ann has not heard of Cat, so her next key has no box for that device.
        ann.administration.withdraw(ann.invite(READER).invitation());
        ann.compact();
        cat.takeAllOf(ann);
        cat.replica.applyDueCompactions();

        cat.compact();
        Device.settle(ann, bob, cat);

        assertThat(List.of(ann.text(), bob.text(), cat.text())).containsOnly("early late");
    }

    @Test
    void a_document_that_is_too_large_to_build_keeps_its_commits() {
        Device small = new Device("small", 1, 50_000);
        small.join(ann.invite(ADMINISTRATOR), ann);
        small.append("hello");
        small.edit("large", document -> document.text("text").insert(0, "x".repeat(100_000)));

        small.compact();
        Device.settle(small, ann);

        assertThat(ann.document("large").text("text").length()).isEqualTo(100_000);
        assertThat(ann.text()).isEqualTo("hello");
        assertThat(commitsOf(ann)).isOne();
    }

    @Test
    void concurrent_compactions_both_apply_and_the_next_one_unites_them() {
        Device cat = ann.admit("cat", ADMINISTRATOR);
        ann.edit("one", document -> document.text("text").insert(0, "1"));
        ann.edit("two", document -> document.text("text").insert(0, "2"));
        ann.compact();
        Device.settle(ann, bob, cat);
        ann.edit("one", document -> document.text("text").insert(0, "ann"));
        cat.edit("two", document -> document.text("text").insert(0, "cat"));
        ann.append("a");
        cat.append("c");

        ann.compact();
        cat.compact();
        Device.settle(ann, bob, cat);

        Device dan = ann.admit("dan", READER);
        assertThat(List.of(commitsOf(dan), snapshotsOf(dan))).containsExactly(0, 4L);
        assertThat(dan.document("one").text("text")).hasToString("ann1");
        assertThat(dan.document("two").text("text")).hasToString("cat2");
        ann.compact();
        Device.settle(ann, cat, dan);
        assertThat(snapshotsOf(dan)).isEqualTo(3);
        assertThat(dan.text()).hasSize(2).isEqualTo(ann.text());
    }

    @Test
    void a_replica_that_has_applied_a_removed_administrators_compaction_gets_the_commits_again() {
        bob.append("early");
        ann.meet(bob);
        Device rescuer = new Device("rescuer");
        rescuer.join(new Device.Link(Device.SPACE, Device.RECOVERY), bob.copy());
        rescuer.remove(ann);
        ann.edit(document -> document.text("text").delete(0, 5));
        ann.compact();
        ann.meet(bob);
        bob.edit("other", document -> document.map("map").set("key", "only here"));
        assertThat(bob.text()).isEmpty();

        assertThat(rescuer.meet(bob).refusal()).contains(Refusal.RESET);
        assertThat(bob.own.hasDetachedCommits()).isTrue();
        Device restarted = bob.copy();
        Device.settle(rescuer, restarted);

        for (Device device : List.of(rescuer, restarted)) {
            assertThat(device.text()).isEqualTo("early");
            assertThat(device.document("other").map("map").get("key")).isEqualTo("only here");
        }
    }

    @Test
    void restoring_a_removed_administrators_changes_brings_back_the_commits_that_only_its_snapshot_has() {
        Device rescuer = new Device("rescuer");
        rescuer.join(new Device.Link(Device.SPACE, Device.RECOVERY), bob.copy());
        rescuer.remove(ann);
        bob.append("only in the snapshot");
        ann.meet(bob);
        ann.compact();
        ann.meet(bob);
        Device.settle(rescuer, bob);
        assertThat(rescuer.text()).isEmpty();

        rescuer.administration.restoreCommits(ann.seat());
        Device.settle(rescuer, bob);

        assertThat(rescuer.text()).isEqualTo("only in the snapshot").isEqualTo(bob.text());
    }

    @Test
    void a_writers_compaction_is_dropped() {
        bob.append("hello");
        ann.meet(bob);
        ann.compact();
        Device box = new Device("box");
        box.takeActs(bob.acts());

        box.takeActs(
                List.of(bob.replica.sign(ann.lastAct(Body.Compact.class).body()).encoded()));

        assertThat(box.replica.dropped()).isOne();
    }

    @Test
    void a_deleted_reference_leads_to_a_compaction_that_unpins_only_its_file() {
        Device box = ann.admit("box", KEEPER);
        bob.edit(document -> document.map("files").set("photo", PHOTO.text()));
        bob.edit(document -> document.map("files").set("video", "<video src='" + VIDEO.text() + "'>"));
        bob.edit("other", document -> document.array("list").push(VIDEO.text()));
        Device.settle(ann, bob, box);
        assertThat(compactIfDue(ann)).isFalse();
        assertThat(box.replica.feeds().pins().takeChanged()).containsExactly(PHOTO.pin(), VIDEO.pin());

        bob.edit(document -> document.map("files").clear());
        ann.meet(bob);
        assertThat(compactIfDue(bob)).isFalse();
        assertThat(compactIfDue(ann)).isTrue();
        ann.meet(box);

        assertThat(box.replica.feeds().pins().takeChanged()).containsExactly(PHOTO.pin());
        assertThat(box.replica.feeds().pins().all()).containsExactly(VIDEO.pin());
        assertThat(compactIfDue(ann)).isFalse();
    }

    @Test
    void a_reference_in_a_text_keeps_its_file_after_a_typing_error_inside_it_is_corrected() {
        ann.append("see " + PHOTO.text());
        ann.edit(document -> document.text("text").insert(30, "?"));
        ann.edit(document -> document.text("text").delete(30, 1));

        ann.compact();

        assertThat(ann.replica.feeds().pins().all()).containsExactly(PHOTO.pin());
    }

    @Test
    void a_reference_keeps_its_file_as_a_key_or_a_format_until_that_is_deleted() {
        ann.edit(document -> document.map("map").set(PHOTO.text(), "caption"));
        ann.edit(document -> document.text("text").insert(0, "link", Map.of("href", VIDEO.text())));
        ann.compact();
        assertThat(ann.replica.feeds().pins().all()).containsExactly(PHOTO.pin(), VIDEO.pin());

        ann.edit(document -> document.map("map").delete(PHOTO.text()));
        ann.compact();

        assertThat(ann.replica.feeds().pins().all()).containsExactly(VIDEO.pin());
    }

    @Test
    void a_compaction_that_waits_for_an_administrator_takes_no_room_from_commits() {
        ann.admitOwn("phone");
        Device box = new Device("box", 1, 100_000);
        box.join(ann.invite(KEEPER), ann);
        ann.append("x".repeat(55_000));
        ann.compact();
        ann.meet(box);

        ann.append("more");

        assertThat(ann.meet(box).refusal()).isEmpty();
        assertThat(List.of(commitsOf(box), snapshotsOf(box))).containsExactly(2, 1L);
    }

    @Test
    void withdrawn_commits_under_an_unknown_key_can_be_discarded() {
        ann.remove(bob);
        FeedHeader header = new FeedHeader(bob.seat(), bob.seat(), bob.seat(), /* isSnapshot= */ false);
        Bytes commit = new CommitHeader(Optional.of(VIDEO.key()), List.of(PHOTO.pin())).encode();
        bob.replica.addOwn(Segment.signed(bob.identity, header, new Position(0, header.id()), List.of(commit)));
        ann.takeAllOf(bob);

        ann.compact(/* discarding= */ true);

        assertThat(ann.replica.feeds().pins().all()).isEmpty();
    }

    @Test
    void a_keeper_that_has_discarded_a_snapshot_confirms_nothing_until_it_has_that_again() {
        Device cat = ann.admit("cat", ADMINISTRATOR);
        Device box = ann.admit("box", KEEPER);
        Device.settle(ann, bob, cat, box);
        ann.append("a");
        ann.compact();
        ann.meet(cat);
        cat.replica.maintain();
        ann.append("b");
        Session calling = ann.replica.open(box.key(), /* calling= */ true);
        Session serving = box.replica.open(ann.key(), /* calling= */ false);
        Runnable turn = () -> {
            calling.poll().ifPresent(message -> serving.receive(message, Device.NOW_MS));
            serving.poll().ifPresent(message -> calling.receive(message, Device.NOW_MS));
        };
        while (snapshotsOf(box) == 0) {
            turn.run();
        }
        bob.remove(bob);
        box.takeActsOf(bob);
        ann.takeActsOf(cat);

        IntStream.range(0, 20).forEach(any -> turn.run());

        assertThat(calling.confirmedMark()).isZero();
        assertThat(calling.refusal()).contains(Refusal.RESET);
        assertThat(ann.meet(box).refusal()).isEmpty();
        assertThat(box.replica.items()).isEqualTo(ann.replica.items());
    }

    @Test
    @Tag("large")
    void a_long_history_is_compacted_unless_all_of_it_is_still_needed() {
        ann.append("x".repeat(2 << 20));
        assertThat(compactIfDue(ann)).isFalse();

        ann.edit(document -> document.text("text").delete(0, 2 << 20));
        ann.append("y".repeat(3 << 20));

        assertThat(compactIfDue(ann)).isTrue();
        assertThat(ann.replica.bytes()).isLessThan((3 << 20) + 50_000);
    }

    @Test
    void a_full_keeper_takes_a_compaction_and_then_has_room_again() {
        Device box = new Device("box", 1, 40_000);
        box.join(ann.invite(KEEPER), ann);
        Optional<Refusal> refusal = Optional.empty();
        for (int i = 0; refusal.isEmpty(); i++) {
            String value = "x".repeat(1000) + i;
            ann.edit(document -> document.map("map").set("key", value));
            refusal = ann.meet(box).refusal();
        }
        assertThat(compactIfDue(ann)).isFalse();

        ann.compactor.onNeighbourFull();
        assertThat(compactIfDue(ann)).isTrue();
        ann.append("more");

        assertThat(ann.meet(box).refusal()).isEmpty();
        box.meet(bob);
        assertThat(bob.text()).isEqualTo("more");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void replicas_converge_on_all_edits_whatever_the_order_of_meetings_compactions_and_restarts(long seed) {
        Random random = new Random(seed);
        List<Device> devices =
                new ArrayList<>(List.of(ann, ann.admit("cat", ADMINISTRATOR), bob, ann.admit("box", KEEPER)));
        List<String> written = new ArrayList<>();
        for (int step = 0; step < 80; step++) {
            int one = random.nextInt(devices.size());
            Device device = devices.get(one);
            int action = random.nextInt(10);
            if (action < 3 && one < 3) {
                String word = "w" + step;
                device.edit("doc" + step % 3, document -> document.array("list").push(word));
                written.add(word);
            } else if (action == 3 && one < 2) {
                device.compact();
            } else if (action == 4) {
                devices.set(one, device.copy());
            } else if (action == 5 && one < 2) {
                device.administration.withdraw(device.invite(READER).invitation());
            } else {
                device.replica.maintain();
                device.meet(devices.get((one + 1 + random.nextInt(3)) % 4));
            }
        }
        Collections.shuffle(devices, random);
        Device.settle(devices.toArray(Device[]::new));

        for (Device device : devices) {
            assertThat(device.replica.items())
                    .isEqualTo(devices.getFirst().replica.items());
            List<Object> words = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                words.addAll(device.document("doc" + i).array("list").toList());
            }
            assertThat(words).containsExactlyInAnyOrderElementsOf(device.name.equals("box") ? List.of() : written);
            assertThat(device.droppedUpdates + device.replica.dropped()).isZero();
        }
    }
}

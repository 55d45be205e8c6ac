package dev.starling.internal.spaces.sync;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static dev.starling.spaces.Role.KEEPER;
import static dev.starling.spaces.Role.READER;
import static dev.starling.spaces.Role.WRITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.SharedText;
import dev.starling.internal.spaces.acts.Act;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.content.Change;
import dev.starling.internal.spaces.content.OwnFeeds;
import dev.starling.internal.spaces.feeds.Branch;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.feeds.FeedHeader;
import dev.starling.internal.spaces.feeds.Segment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sections 6 and 7 of the protocol. */
class CommitsTest {
    private final Device ann = Device.founder("ann");
    private final Device bob = ann.admit("bob", WRITER);

    private static void give(Device receiver, Segment segment) {
        Session source = receiver.replica.open(receiver.key(), /* calling= */ false);
        receiver.replica.receive(segment, source);
        source.close();
    }

    private static Feed feedOf(Device author) {
        return author.replica.feeds().all().stream()
                .filter(feed ->
                        author.replica.log().get(feed.header().seat()).device().equals(author.key()))
                .findFirst()
                .orElseThrow();
    }

    private static Segment forged(Device signer, FeedHeader header) {
        return Segment.signed(signer.identity, header, new Position(0, header.id()), List.of(Bytes.utf8("forged")));
    }

    /** Types a character at the end of a document, under the client id of a feed. */
    private static void type(Document document, String title, OwnFeeds.Writer feed) {
        CRDT.useClient(document, feed.client());
        byte[] before = document.stateVector();
        document.text("text").insert(document.text("text").length(), "x");
        feed.appendUpdate(title, document.encodeDiff(before));
    }

    @Test
    void a_few_transactions_are_one_commit_each_and_a_burst_shares_them() {
        Document document = new Document(0);
        OwnFeeds.Writer feed = bob.own.current().orElseThrow();
        IntStream.range(0, 10).forEach(i -> type(document, Device.NOTES, feed));
        ann.meet(bob);
        assertThat(feedOf(bob).branches().getFirst().length()).isEqualTo(10);

        IntStream.range(0, 2_000).forEach(i -> type(document, Device.NOTES, feed));
        ann.meet(bob);
        assertThat(feedOf(bob).branches().getFirst().length()).isLessThan(40);
        assertThat(ann.text()).hasSize(2_010);
    }

    @Test
    void bursts_of_feeds_that_build_on_each_other_and_of_two_documents_stay_apart() {
        Document notes = new Document(0);
        Document other = new Document(0);
        OwnFeeds.Writer own = bob.own.current().orElseThrow();
        OwnFeeds.Writer lent = bob.own.newWriter().orElseThrow();
        for (int i = 0; i < 100; i++) {
            type(notes, Device.NOTES, i / 2 % 2 == 0 ? own : lent);
        }
        for (int i = 0; i < 50; i++) {
            type(notes, Device.NOTES, own);
            type(other, "other", own);
        }
        ann.meet(bob);

        assertThat(ann.text()).hasSize(150);
        assertThat(ann.document("other").text("text").length()).isEqualTo(50);
    }

    @Test
    void a_removed_member_can_read_no_part_of_a_burst_that_follows_its_removal() {
        Document document = new Document(0);
        OwnFeeds.Writer feed = ann.own.current().orElseThrow();
        IntStream.range(0, 50).forEach(i -> type(document, Device.NOTES, feed));
        ann.administration.removePerson(ann.personOf(bob));
        IntStream.range(0, 50).forEach(i -> type(document, Device.NOTES, feed));
        bob.takeAllOf(ann);

        assertThat(ann.text()).hasSize(100);
        assertThat(bob.text()).hasSize(50);
    }

    @Test
    void a_readers_commits_and_those_under_another_seat_are_dropped() {
        Device eve = ann.admit("eve", READER);
        bob.append("hello");
        FeedHeader bobs = feedOf(bob).header();

        give(ann, forged(eve, new FeedHeader(eve.seat(), ann.personOf(eve), bobs.nonce(), false)));
        give(ann, forged(eve, new FeedHeader(eve.seat(), bobs.write(), bobs.nonce(), false)));
        give(ann, forged(eve, bobs));
        ann.meet(bob);

        assertThat(ann.replica.dropped()).isEqualTo(3);
        assertThat(ann.text()).isEqualTo("hello");
    }

    @Test
    void a_keeper_cannot_alter_omit_or_reorder_commits() {
        bob.append("one ");
        bob.append("two");
        Segment real = feedOf(bob).branches().getFirst().segmentFrom(0);

        for (List<Bytes> commits : List.of(
                real.commits().reversed(),
                real.commits().subList(1, 2),
                real.commits().subList(0, 1))) {
            give(ann, new Segment(real.header(), real.start(), commits, real.signature()));
        }

        assertThat(ann.replica.dropped()).isEqualTo(3);
        assertThat(ann.text()).isEmpty();
    }

    @Test
    void an_update_under_another_client_id_or_a_malformed_one_is_dropped_and_later_ones_apply() {
        ann.append("ann ");
        ann.meet(bob);
        Document impostor = new Document(ann.own.current().orElseThrow().client());
        impostor.text("text").insert(0, "a longer text under the id of ann");

        bob.commit(impostor.encodeState());
        bob.commit(new byte[] {1, 2, 3});
        bob.append("bob");
        ann.meet(bob);

        assertThat(ann.text()).isEqualTo("ann bob");
        assertThat(ann.droppedUpdates).isEqualTo(2);
    }

    @Test
    void an_update_whose_dependency_never_arrives_delays_only_its_author() {
        Document secret = new Document(7);
        secret.text("text").insert(0, "unknown");
        Document own = new Document(bob.own.current().orElseThrow().client());
        own.apply(secret.encodeState());
        own.onUpdate((update, origin) -> bob.commit(update));
        own.text("text").insert(3, "!");
        ann.meet(bob);

        ann.append("hello");

        assertThat(ann.text()).isEqualTo("hello");
    }

    @Test
    void what_a_removed_device_writes_to_an_uninformed_member_is_withdrawn_and_edits_that_build_on_it_stay() {
        Device eve = ann.admit("eve", WRITER);
        ann.edit(document -> document.map("prices").set("tea", 1));
        eve.append("kept ");
        Device.settle(ann, bob, eve);
        ann.remove(eve);
        eve.edit(document -> {
            document.text("text").insert(5, "late ");
            document.text("text").delete(0, 4);
            document.map("prices").set("tea", 100);
        });
        eve.meet(bob);
        bob.append("bob");
        assertThat(bob.text()).isEqualTo(" late bob");

        ann.meet(bob);

        for (Device device : List.of(ann, bob)) {
            assertThat(device.text()).isEqualTo("kept bob");
            assertThat(device.document().map("prices").get("tea")).isEqualTo(1L);
        }
        assertThat(bob.contents.takeWithdrawals()).singleElement().matches(withdrawal -> withdrawal.commits() == 1);
        assertThat(ann.contents.takeWithdrawals()).hasSize(1);
    }

    @Test
    void an_administrator_can_restore_withdrawn_commits_without_readmitting_their_author() {
        Device box = ann.admit("box", KEEPER);
        Device.settle(ann, bob, box);
        Bytes seat = bob.seat();
        bob.append("offline");
        bob.meet(box);
        ann.remove(bob);
        ann.meet(box);
        assertThat(ann.text()).isEmpty();

        ann.administration.restoreCommits(seat);

        assertThat(ann.text()).isEqualTo("offline");
        assertThat(ann.roleOf(bob)).isEmpty();
    }

    @Test
    void edits_inside_a_withdrawn_type_return_when_its_commit_is_restored() {
        Device eve = ann.admit("eve", WRITER);
        Device.settle(ann, bob, eve);
        Bytes seat = eve.seat();
        ann.remove(eve);
        eve.edit(document -> document.map("pages").set("trip", new SharedText("")));
        eve.meet(bob);
        bob.edit(document -> ((SharedText) document.map("pages").get("trip")).insert(0, "by bob"));
        ann.meet(bob);
        assertThat(ann.document().map("pages").get("trip")).isNull();

        ann.administration.restoreCommits(seat);

        assertThat(ann.document().map("pages").get("trip")).hasToString("by bob");
    }

    @Test
    void a_removed_writer_can_neither_extend_shorten_nor_fork_its_history() {
        bob.append("kept");
        ann.meet(bob);
        Bytes seat = bob.seat();
        ann.remove(bob);
        bob.append(" late");
        Feed feed = feedOf(bob);
        Position end = feed.branches().getFirst().head();

        ann.takeAllOf(bob);
        for (Map<Bytes, List<Position>> cut :
                List.of(Map.<Bytes, List<Position>>of(), Map.of(feed.id(), List.of(end)))) {
            Body leaving = new Body.Revoke(List.of(Grant.Kind.SEAT.of(seat)), Set.of(), cut);
            ann.takeActs(List.of(Act.signed(bob.identity, Optional.of(seat), Optional.empty(), leaving)
                    .encoded()));
        }
        give(ann, forged(bob, feed.header()));

        assertThat(ann.text()).isEqualTo("kept");
        assertThat(ann.admit("newcomer", READER).text()).isEqualTo("kept");
    }

    @Test
    void a_demoted_writers_later_commits_are_withdrawn_although_it_is_promoted_again() {
        bob.append("first ");
        ann.meet(bob);
        ann.administration.setRole(ann.personOf(bob), READER);
        bob.append("late ");
        ann.meet(bob);
        assertThat(bob.own.current()).isEmpty();

        ann.administration.setRole(ann.personOf(bob), WRITER);
        ann.meet(bob);
        bob.append("again");
        ann.meet(bob);

        assertThat(ann.text()).isEqualTo("first again");
    }

    @Test
    void a_replica_that_lacks_the_end_of_a_cut_keeps_most_of_what_it_has() {
        Device cat = ann.admit("cat", READER);
        for (int i = 0; i < 20; i++) {
            bob.append("x");
            if (i == 17) {
                cat.takeAllOf(bob);
            }
        }
        ann.meet(bob);
        ann.remove(bob);

        cat.takeActsOf(ann);

        assertThat(cat.text()).hasSize(18);
    }

    @Test
    void a_restored_backup_and_a_clone_lose_nothing() {
        bob.append("a");
        Device backup = bob.copy();
        bob.append("b");
        ann.meet(bob);

        backup.append("c");
        bob.append("d");
        Device.settle(ann, backup);
        Device.settle(ann, bob);

        assertThat(ann.text().toCharArray()).containsExactlyInAnyOrder('a', 'b', 'c', 'd');
        assertThat(bob.text()).isEqualTo(ann.text());
    }

    @Test
    void replicas_agree_on_the_common_part_of_a_forked_feed() {
        Device cat = ann.admit("cat", READER);
        bob.append("common");
        Device.settle(ann, bob, cat);
        Branch branch = feedOf(bob).branches().getFirst();
        give(cat, Segment.signed(bob.identity, feedOf(bob).header(), branch.head(), List.of(Bytes.utf8("other"))));
        bob.append(" one");
        bob.append(" two");
        ann.meet(bob);

        ann.meet(cat);

        assertThat(ann.text()).isEqualTo("common");
        assertThat(cat.replica.items()).isEqualTo(ann.replica.items());
        bob.meet(ann);
        bob.append(" again");
        bob.meet(ann);
        assertThat(ann.text()).isEqualTo("common again");
    }

    @Test
    void a_keeper_that_was_rolled_back_is_filled_again_and_a_second_keeper_copies_from_it() {
        Device box = ann.admit("box", KEEPER);
        Device second = ann.admit("second", KEEPER);
        Device rolledBack = box.copy();
        ann.append("hello");
        ann.meet(box);

        ann.meet(rolledBack);
        rolledBack.meet(second);
        second.meet(bob);

        assertThat(bob.text()).isEqualTo("hello");
    }

    @Test
    void a_neighbour_does_not_name_a_device_without_a_disk_as_a_holder() {
        Device cat = ann.admit("cat", READER);
        ann.append("hello");
        long mark = ann.replica.raiseMark();
        ann.replica.hearsay().follow(mark);
        ann.replica.maintain();

        ann.meet(bob);
        bob.meet(cat);
        ann.meet(bob);

        assertThat(cat.text()).isEqualTo("hello");
        assertThat(ann.replica.hearsay().holders(mark)).isEmpty();
    }

    @Test
    void a_keeper_over_its_quota_says_so_and_still_takes_a_removal() {
        Device box = new Device("box", 1, 100_000);
        box.join(ann.invite(KEEPER), ann);
        ann.append("x".repeat(200_000));
        ann.remove(bob);

        assertThat(ann.meet(box).refusal()).contains(Refusal.FULL);
        assertThat(box.replica.feeds().all()).isEmpty();
        assertThat(box.roleOf(bob)).isEmpty();
        assertThat(ann.text()).hasSize(200_000);
    }

    @Test
    void a_keeper_that_a_reader_has_flooded_with_acts_still_takes_its_removal() {
        Device eve = ann.admit("eve", READER);
        Device box = new Device("box", 1, 50_000);
        box.join(ann.invite(KEEPER), ann);
        eve.meet(ann);
        do {
            eve.invite(Optional.empty(), 1);
        } while (eve.meet(box).refusal().isEmpty());

        ann.remove(eve);
        ann.meet(box);

        assertThat(box.roleOf(eve)).isEmpty();
    }

    @Test
    @Tag("slow")
    void the_cut_of_a_device_with_very_many_feeds_is_divided_and_keeps_them_all() {
        for (int run = 0; run < 25_100; run++) {
            bob.own.restart();
            bob.own.current().orElseThrow().append(new Change("history", Bytes.EMPTY));
        }
        bob.meet(ann);

        ann.remove(bob);

        assertThat(ann.replica.roster().all(Body.Revoke.class)).hasSize(2);
        assertThat(ann.replica.feeds().all())
                .hasSize(25_100)
                .allMatch(feed ->
                        ann.replica.feeds().validity(feed, ann.replica.roster()).length() == 1);
    }

    @Test
    void catching_up_costs_what_was_missed_and_not_the_history() {
        for (int run = 0; run < 400; run++) {
            ann.own.restart();
            for (int commit = 0; commit < 5; commit++) {
                ann.own.current().orElseThrow().append(new Change("history", Bytes.utf8("x".repeat(100))));
            }
        }
        assertThat(bob.meet(ann).bytes()).isGreaterThan(250_000);

        Device.Meeting idle = bob.meet(ann);
        ann.append("one more");
        Device.Meeting behind = bob.meet(ann);

        assertThat(idle.bytes()).isLessThan(50);
        assertThat(behind.bytes()).isLessThan(2_000);
        assertThat(bob.text()).isEqualTo("one more");
    }

    @Test
    void a_comparison_that_asks_for_the_same_items_again_and_again_is_refused() {
        Session serving = ann.replica.open(bob.key(), /* calling= */ false);

        serving.receive(Bytes.fromHex("00" + "01000000".repeat(100)), Device.NOW_MS);

        assertThat(serving.isEstablished()).isFalse();
        assertThat(ann.replica.dropped()).isEqualTo(1);
    }

    @Test
    void no_message_makes_a_session_throw() {
        ann.append("hello");
        ann.remove(ann.admit("visitor", READER));
        SplittableRandom random = new SplittableRandom(1);
        for (int round = 0; round < 100; round++) {
            Device behind = bob.copy();
            Session calling = behind.replica.open(ann.key(), /* calling= */ true);
            Session serving = ann.replica.open(bob.key(), /* calling= */ false);
            for (int turn = 0; turn < 10; turn++) {
                calling.poll().ifPresent(message -> serving.receive(damaged(message, random), Device.NOW_MS));
                serving.poll().ifPresent(message -> calling.receive(damaged(message, random), Device.NOW_MS));
            }
            calling.close();
            serving.close();

            behind.meet(ann);
            assertThat(behind.text()).isEqualTo("hello");
        }
    }

    private static Bytes damaged(Bytes message, SplittableRandom random) {
        byte[] bytes = message.toArray();
        if (random.nextInt(4) == 0) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        return Bytes.wrap(bytes);
    }
}

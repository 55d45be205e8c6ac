package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.cache.PacketCache;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages of many packets (docs/protocol/srp.md §2, §8): into a long history, into a full cache, and answers to them. */
class LargeMessagesTest {
    private static final long SECOND = 1000 * Lan.MS;
    private static final int SIZE = 256 * 1024;

    private static Bytes random(int size, long seed) {
        byte[] bytes = new byte[size];
        new SplittableRandom(seed).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private static SrpCommand.Publish publish(long token, Bytes message, Bytes after) {
        return new SrpCommand.Publish(token, Lan.KEYS, "e", message, after, 0, true);
    }

    /** Each publisher is new, as with {@code starling publish}, and leaves without a word. */
    @Test
    @Tag("slow")
    void a_message_is_confirmed_in_a_time_that_does_not_grow_with_the_history() {
        SrpConfig small = SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().cacheBytes(2_000_000));
        Lan lan = new Lan(1);
        for (int i = 0; i < 2; i++) {
            Lan.Node seed = lan.new Node(lan.nodes.size() + 1, true, small);
            lan.nodes.add(seed);
        }
        Lan.Node subscriber = lan.join(small);
        lan.run(10 * SECOND);
        for (int i = 1; i <= 20; i++) {
            Lan.Node publisher = lan.join(small);
            lan.run(3 * SECOND);
            publisher.command(publish(i, random(SIZE, i), null));
            long begin = lan.nowNs();
            assertThat(lan.runUntil(() -> !publisher.all(SrpEvent.Holders.class).isEmpty(), SECOND))
                    .as("message %d is confirmed", i)
                    .isTrue();
            assertThat(lan.nowNs() - begin).isLessThan(700 * Lan.MS);
            assertThat(lan.nodes).as("it is held indeed").anyMatch(node -> node != publisher && holds(node, publisher));
            lan.run(SECOND);
            publisher.dead = true;
        }
        lan.run(20 * SECOND);
        assertThat(subscriber.all(SrpEvent.Delivered.class))
                .as("six of them fit into a cache at the same time")
                .hasSize(20);
    }

    /** Whether a node has stored all packets of what another one has published last. */
    private static boolean holds(Lan.Node node, Lan.Node publisher) {
        Set<Bytes> stored = new HashSet<>();
        node.all(SrpEvent.Stored.class)
                .forEach(event -> stored.add(event.packet().packetId()));
        return stored.containsAll(
                publisher.all(SrpEvent.Published.class).getLast().packetIds());
    }

    @Test
    void a_cache_full_of_one_group_takes_a_message_of_the_largest_size_of_another() {
        for (boolean manyClusters : new boolean[] {false, true}) {
            PacketCache<SrpPacket> cache = SrpContext.cache(SrpConfig.DEFAULT.limits());
            SplittableRandom random = new SplittableRandom(1);
            for (int i = 0; i < 15_000; i++) {
                SrpPacket old = SrpPacket.of(SrpType.PUBLISH)
                        .clusterId(PacketCacheTest.id("cluster" + (manyClusters ? i % 20 : 0)))
                        .packetId(PacketCacheTest.id("old" + i))
                        .message(Bytes.wrap(new byte[1024]))
                        .build();
                cache.insert(old, 0, false, IpAddress.ofIpv4(1 + i % 40), random);
            }
            SrpPacket template = SrpPacket.of(SrpType.PUBLISH)
                    .clusterId(PacketCacheTest.id("other"))
                    .subclusterId(PacketCacheTest.id("group"))
                    .usr1(PacketCacheTest.id("event"))
                    .usr2(PacketCacheTest.id("signer"))
                    .sig(Bytes.wrap(new byte[64]))
                    .build();
            List<SrpPacket> message = Fragments.split(template, random((1 << 20) + 160, 2), 1, Fragments.NO_META);
            message.forEach(packet -> cache.insert(packet, 1, false, IpAddress.ofIpv4(99), random));
            assertThat(message).allMatch(packet -> cache.contains(packet.packetId()));
        }
    }

    @Test
    void an_own_message_stays_until_others_have_it_however_much_history_comes() {
        PacketCache<SrpPacket> cache =
                SrpContext.cache(SrpConfig.DEFAULT.limits().cacheBytes(100_000));
        SplittableRandom random = new SplittableRandom(1);
        Bytes mine = PacketCacheTest.id("mine");
        cache.insert(SrpPacket.of(SrpType.PUBLISH).packetId(mine).build(), 0, true, null, random);
        cache.markPublished(mine);
        for (int i = 0; i < 1000; i++) {
            SrpPacket old = SrpPacket.of(SrpType.PUBLISH)
                    .packetId(PacketCacheTest.id("old" + i))
                    .build();
            cache.insert(old, 0, true, IpAddress.ofIpv4(1), random);
        }
        assertThat(cache.contains(mine)).isTrue();
        assertThat(cache.contains(PacketCacheTest.id("old1"))).isFalse();
    }

    /** A reference peer counts every packet that follows the head's id as a fragment, and never composes the message. */
    @Test
    void an_answer_names_the_whole_message_as_reference_peers_do_and_points_at_it_here() {
        Lan lan = Lan.of(3, 3, SrpConfig.DEFAULT);
        lan.run(15 * SECOND);
        Lan.Node author = lan.nodes.get(2);
        Lan.Node reader = lan.nodes.get(3);
        author.command(publish(1, random(5000, 1), null));
        lan.run(3 * SECOND);
        Bytes head = reader.all(SrpEvent.Delivered.class).getFirst().packetId();
        reader.command(publish(2, Bytes.utf8("an answer"), head));
        author.command(publish(3, Bytes.utf8("another"), head));
        lan.run(3 * SECOND);
        Bytes composed = Bytes.wrap(Hashes.sha256(head.backingArray(), sealed(reader, head)));
        for (Lan.Node node : List.of(reader, author)) {
            assertThat(Puppet.sent(node, SrpType.PUBLISH))
                    .filteredOn(sent -> sent.packet().index() < 0)
                    .isNotEmpty()
                    .allMatch(sent -> sent.packet().previousId().equals(composed));
        }
        assertThat(lan.nodes.get(4).all(SrpEvent.Delivered.class))
                .filteredOn(event -> event.message().length() < 5000)
                .hasSize(2)
                .allMatch(event -> event.previousId().equals(head));
        Lan.Node late = lan.join(SrpConfig.DEFAULT);
        lan.run(15 * SECOND);
        assertThat(late.all(SrpEvent.Delivered.class))
                .hasSize(3)
                .filteredOn(event -> event.message().length() < 5000)
                .allMatch(event -> event.previousId().equals(head));
    }

    private static byte[] sealed(Lan.Node node, Bytes head) {
        List<SrpPacket> fragments = new ArrayList<>();
        SrpPacket first = null;
        for (SrpEvent.Stored event : node.all(SrpEvent.Stored.class)) {
            if (event.packet().packetId().equals(head)) {
                first = event.packet();
            } else if (event.packet().previousId().equals(head)) {
                fragments.add(event.packet());
            }
        }
        return Fragments.compose(Fragments.head(first.message(), 100), fragments)
                .backingArray();
    }

    @Test
    void an_answer_of_a_reference_peer_points_at_the_message_under_either_of_its_names() {
        Lan lan = Lan.of(4, 2, SrpConfig.DEFAULT);
        lan.run(15 * SECOND);
        Lan.Node reader = lan.nodes.get(3);
        lan.nodes.get(2).command(publish(1, random(5000, 1), null));
        lan.run(3 * SECOND);
        Bytes head = reader.all(SrpEvent.Delivered.class).getFirst().packetId();
        Puppet reference = new Puppet(lan, 1);
        reference.starling = false;
        reference.meet(reader);
        for (Bytes before : List.of(head, SrpPacket.UNSET)) {
            Bytes name = Bytes.wrap(Hashes.sha256(before.backingArray(), sealed(reader, head)));
            reference.say(reader, Puppet.publish("follows " + name, name));
        }
        lan.run(5 * SECOND);
        assertThat(reader.all(SrpEvent.Delivered.class))
                .hasSize(3)
                .filteredOn(event -> event.message().length() < 5000)
                .allMatch(event -> event.previousId().equals(head));
        assertThat(Puppet.sent(reader, SrpType.QUERY)).as("nothing is missing").isEmpty();
    }
}

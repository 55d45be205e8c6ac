package dev.starling.ipfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Cid;
import dev.starling.internal.ipfs.ipld.Link;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SeekableByteChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Content moves between simulated peers. */
class RetrievalTest extends SimulatedPeers {
    private static final ImportProfile V0 = ImportProfile.UNIXFS_V0_2015;
    private static final int CHUNK = 256 << 10;

    private final Peer provider = newPeer();
    private final Ipfs serving = Ipfs.on(provider, DIRECT);
    private final Peer peer = newPeer();

    @Test
    void a_tree_arrives_whole_and_each_repeated_block_is_fetched_once() {
        byte[] large = randomBytes(CHUNK + 5);
        Source shared = Source.directory(Map.of("large", Source.file(large), "small", Source.file(new byte[] {7})));
        Cid root = serving.add(
                Source.directory(Map.of(
                        "a",
                        shared,
                        "b",
                        shared,
                        "empty",
                        Source.file(new byte[0]),
                        "none",
                        Source.directory(Map.of()),
                        "link",
                        new Source.Symlink(Bytes.utf8("a/small")))),
                V0);
        MemoryDestination saved = new MemoryDestination();
        GetResult result = start(peer, DIRECT, provider).get(IpfsPath.of(root), saved);
        assertThat(saved.files).containsOnlyKeys("/a/large", "/a/small", "/b/large", "/b/small", "/empty");
        assertThat(saved.files.get("/b/large"))
                .isEqualTo(saved.files.get("/a/large"))
                .isEqualTo(large);
        assertThat(saved.directories).containsExactly("", "/a", "/b", "/none");
        assertThat(saved.links).containsExactly(Map.entry("/link", "a/small"));
        assertThat(result.progress()).isEqualTo(new GetProgress(2L * CHUNK + 12, 2L * CHUNK + 12, 0, 5, 1));
        assertThat(counted(provider, "bitswap-block-sent")).isEqualTo(9);
    }

    @Test
    void a_peer_closes_promptly_after_a_download() {
        Cid root = serving.add(Source.file(randomBytes(CHUNK + 5)), V0);
        start(peer, DIRECT, provider).get(IpfsPath.of(root), new MemoryDestination());
        Duration began = world.elapsed();
        peer.close();

        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofMillis(200));
    }

    @Test
    @Tag("large")
    void a_sharded_directory_of_many_files_takes_few_round_trips() {
        IpfsPath many =
                IpfsPath.of(serving.add(Vectors.named("dir-sharded-mixed"))).resolve("many");
        Ipfs ipfs = start(peer, DIRECT, provider);
        assertThat(ipfs.stat(many.resolve("sub/x")).bytes()).isEqualTo(CHUNK + 1);
        assertFails(PeerException.Code.NOT_FOUND, "has no entry \"absent\"", () -> ipfs.stat(many.resolve("absent")));
        Duration began = world.elapsed();
        assertThat(ipfs.get(many, new MemoryDestination()).progress().files()).isEqualTo(1201);
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(1));
        assertThat(ipfs.list(many))
                .hasSize(1203)
                .first()
                .extracting(IpfsEntry::name, IpfsEntry::type)
                .containsExactly("empty", IpfsEntry.Type.DIRECTORY);
    }

    @Test
    void the_roots_of_large_subtrees_are_fetched_many_at_a_time() {
        HandmadeDag dag = new HandmadeDag();
        Link root = dag.directory(IntStream.range(0, 100)
                .mapToObj(n -> new Link(
                        dag.directory(HandmadeDag.named("f" + n, dag.raw("x"))).cid(), Bytes.utf8("d" + n), 1L << 30))
                .toArray(Link[]::new));
        Peer holder = newPeer();
        Ipfs.on(holder, DIRECT.store(dag.store()));
        Ipfs ipfs = start(peer, DIRECT, holder);
        Duration began = world.elapsed();
        assertThat(ipfs.list(IpfsPath.of(root.cid()))).hasSize(100);
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofMillis(500));
    }

    @Test
    void each_root_of_a_car_file_is_served_with_its_own_blocks() throws IOException {
        HandmadeDag dag = new HandmadeDag();
        Link first = dag.raw("first");
        Cid second = dag.raw("second").cid();
        Cid unreached = dag.raw("unreached").cid();
        byte[] car = dag.car(first);
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        // This header names three roots, of which one repeats. The sections follow the original header.
        String roots = List.of(first.cid(), second, second).stream()
                .map(root -> "d82a582500" + root.bytes().hex())
                .collect(Collectors.joining());
        file.write(HexFormat.of().parseHex("8c01a265726f6f747383" + roots + "6776657273696f6e01"));
        file.write(car, car[0] + 1, car.length - car[0] - 1);

        assertThat(serving.importCar(Source.file(file.toByteArray()))).containsExactly(first.cid(), second);
        assertThat(cat(serving, IpfsPath.of(unreached))).asString().isEqualTo("unreached");
        serving.remove(second);
        assertThat(cat(serving, IpfsPath.of(first.cid()))).asString().isEqualTo("first");
        assertFails(PeerException.Code.TIMEOUT, "did not arrive", () -> cat(serving, IpfsPath.of(second)));
    }

    @Test
    void a_range_fetches_only_its_blocks() throws IOException {
        byte[] content = randomBytes(6 * CHUNK);
        IpfsPath path = IpfsPath.of(serving.add(Source.file(content), V0));
        Ipfs ipfs = start(peer, DIRECT, provider);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertThat(ipfs.copyRange(path, 4L * CHUNK - 3, 10, out)).isEqualTo(10);
        assertThat(out.toByteArray()).isEqualTo(Arrays.copyOfRange(content, 4 * CHUNK - 3, 4 * CHUNK + 7));
        assertThat(counted(provider, "bitswap-block-sent")).isEqualTo(3);
        assertThat(ipfs.copyRange(path, 7L * CHUNK, 10, out)).isZero();
    }

    @Test
    void a_channel_reads_at_any_position() throws IOException {
        byte[] content = randomBytes(5 * CHUNK + 17);
        IpfsPath path = IpfsPath.of(serving.add(Source.file(content), V0));
        Random random = new Random(1);
        SeekableByteChannel channel = start(peer, DIRECT, provider).open(path);
        try (channel) {
            assertThat(channel.size()).isEqualTo(content.length);
            for (int round = 0; round < 40; round++) {
                int position = random.nextInt(content.length);
                byte[] read =
                        Channels.newInputStream(channel.position(position)).readNBytes(random.nextInt(CHUNK));
                assertThat(ByteBuffer.wrap(read).mismatch(ByteBuffer.wrap(content, position, read.length)))
                        .isEqualTo(-1);
                assertThat(channel.position()).isEqualTo(position + read.length);
            }
            assertThat(channel.position(content.length).read(ByteBuffer.allocate(1)))
                    .isEqualTo(-1);
        }
        assertThatThrownBy(channel::size).isInstanceOf(ClosedChannelException.class);
    }

    @Test
    void a_changed_block_is_not_served_and_the_download_resumes_when_it_is_back() {
        byte[] content = randomBytes(3 * CHUNK);
        List<String> warnings = new ArrayList<>();
        Peer owner = newPeer();
        IpfsPath path =
                IpfsPath.of(Ipfs.on(owner, DIRECT.onWarning(warnings::add)).add(Source.file(content), V0));
        Ipfs ipfs = start(peer, DIRECT, owner);
        MemoryDestination saved = new MemoryDestination();
        content[CHUNK] ^= 1;
        assertFails(PeerException.Code.TIMEOUT, owner.peerId() + " does not have it", () -> ipfs.get(path, saved));
        assertThat(warnings).singleElement().asString().contains("has changed since it was added");
        assertThat(counted(peer, "bitswap-corrupt")).isZero();

        content[CHUNK] ^= 1;
        saved.files.put("", Arrays.copyOf(saved.files.get(""), 4 * CHUNK));
        saved.files.get("")[5] ^= 1;
        assertThat(ipfs.get(path, saved).progress().resumedBytes()).isEqualTo(CHUNK);
        assertThat(saved.files.get("")).isEqualTo(content);
    }

    @Test
    void a_provider_that_lies_is_replaced_and_one_that_comes_later_is_used() {
        byte[] content = randomBytes(2 * CHUNK);
        Cid cid = serving.computeCid(Source.file(content), V0);
        BlockStore forged = BlockStore.inMemory(1 << 20);
        forged.put(cid.hash(), ByteBuffer.wrap(new byte[2000]));
        Peer liar = newPeer();
        Ipfs.on(liar, DIRECT.store(forged));
        Ipfs ipfs = start(peer, DIRECT, liar);
        assertFails(
                PeerException.Code.TIMEOUT, liar.peerId() + " sent corrupt blocks", () -> ipfs.stat(IpfsPath.of(cid)));
        assertThat(counted(peer, "bitswap-distrusted")).isEqualTo(1);

        ipfs.addProvider(provider.addresses().getFirst());
        world.spawn("add later", () -> {
            world.sleep(Duration.ofSeconds(9));
            serving.add(Source.file(content), V0);
        });
        Duration began = world.elapsed();
        MemoryDestination saved = new MemoryDestination();
        ipfs.get(IpfsPath.of(cid), saved);
        assertThat(saved.files.get("")).isEqualTo(content);
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(10));
    }

    @Test
    @Tag("large")
    void two_providers_share_a_download_and_one_finishes_when_the_other_crashes() {
        byte[] content = randomBytes(12 * CHUNK);
        Peer second = newPeer();
        Ipfs.on(second, DIRECT).add(Source.file(content), V0);
        IpfsPath path = IpfsPath.of(serving.add(Source.file(content), V0));
        Ipfs ipfs = start(peer, DIRECT, provider, second);
        world.run(Duration.ofSeconds(1));
        world.at(world.elapsed().plusMillis(250), () -> world.crash(provider));
        MemoryDestination saved = new MemoryDestination();
        Set<Integer> providers = new HashSet<>();
        ipfs.get(path, saved, progress -> providers.add(progress.providers()));
        assertThat(saved.files.get("")).isEqualTo(content);
        assertThat(providers).contains(2);
    }

    @Test
    @Tag("large")
    void a_download_fills_a_link_of_100_mbit_with_a_round_trip_of_80_ms() throws IOException {
        try (SimulatedWorld far = SimulatedWorld.seeded(1)
                .latency(Duration.ofMillis(40), Duration.ofMillis(40))
                .bandwidth(100_000_000, 1_000_000)) {
            List<Peer> ends = far.peers(2, options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
            IpfsPath path = IpfsPath.of(Ipfs.on(ends.getFirst(), DIRECT).add(Source.file(randomBytes(32 << 20))));
            List<Duration> arrivals = new ArrayList<>();
            start(ends.getLast(), DIRECT, ends.getFirst())
                    .copyRange(path, 0, Long.MAX_VALUE, new ByteArrayOutputStream(0) {
                        @Override
                        public synchronized void write(byte[] block, int offset, int length) {
                            arrivals.add(far.elapsed());
                        }
                    });
            double bitsPerSecond =
                    8.0 * (20 << 20) / arrivals.get(31).minus(arrivals.get(11)).toMillis() * 1000;
            assertThat(bitsPerSecond).isGreaterThan(85e6);
        }
    }

    @Test
    void providers_and_names_are_found_in_the_dht() throws IOException {
        Peer node = newPeer();
        Dht.on(node, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.SERVER));
        List<Peer> members = world.peers(
                2,
                options -> options.srp(false)
                        .listen("/ip4/0.0.0.0/tcp/4001")
                        .bootstrap(node.addresses().getFirst().toString()));
        members.forEach(member -> Dht.on(member, DhtOptions.anyLocalDht().mode(DhtOptions.Mode.CLIENT)));
        Ipfs publisher = Ipfs.on(members.getFirst());
        Cid root = publisher.add(Source.directory(Map.of("page", Source.file(new byte[] {1, 2}))));
        assertThat(publisher.providerRecordCount(root).await(TIMEOUT)).contains(1);
        Dht.on(members.getFirst()).publishName("/ipfs/" + root).await(TIMEOUT);

        Ipfs reader = Ipfs.on(members.getLast());
        assertThat(cat(reader, IpfsPath.of(members.getFirst().peerId()).resolve("page")))
                .containsExactly(1, 2);
        assertThat(Ipfs.on(members.getLast())).isSameAs(reader);
        Cid unknown = reader.computeCid(Source.file(new byte[] {3}), V0);
        assertFails(
                PeerException.Code.TIMEOUT,
                "no provider was found in the DHT",
                () -> reader.stat(IpfsPath.of(unknown)));
    }

    @Test
    void pins_survive_eviction_and_cannot_exceed_the_limit() throws IOException {
        List<IpfsPath> files = IntStream.of(40_000, 40_001, 40_002, 90_000)
                .mapToObj(length -> IpfsPath.of(serving.add(Source.file(randomBytes(length)))))
                .toList();
        BlockStore store = BlockStore.inMemory(100_000);
        Ipfs ipfs = start(peer, DIRECT.store(store), provider);
        Cid pinned = ipfs.pin(files.get(0));
        cat(ipfs, files.get(1));
        cat(ipfs, files.get(2));
        assertFails(PeerException.Code.TOO_LARGE, "limit of 100000 bytes", () -> ipfs.pin(files.get(3)));
        assertThat(store.pins()).containsExactly(pinned);
        assertThat(store.pinnedBytes()).isEqualTo(40_256);

        files.forEach(
                file -> assertThat(serving.remove(file.cid().orElseThrow())).isTrue());
        assertThat(cat(serving, files.get(0))).hasSize(40_000);
        assertThat(cat(ipfs, files.get(2))).hasSize(40_002);
        assertFails(PeerException.Code.TIMEOUT, "does not have it", () -> cat(ipfs, files.get(1)));
        assertThat(ipfs.remove(pinned)).isTrue();
        assertThat(store.pinnedBytes()).isZero();
    }

    @Test
    void malformed_messages_reset_their_stream_and_keep_no_memory() throws IOException {
        IpfsPath path = IpfsPath.of(serving.add(Source.file(new byte[] {1})));
        for (int round = 0; round < 3; round++) {
            Stream stream = peer.open(provider.addresses().getFirst(), "/ipfs/bitswap/1.2.0");
            // An invalid message, and then the length prefix of one with 4 MiB.
            stream.write(HexFormat.of().parseHex("01ff80808002"));
            assertFails(PeerException.Code.RESET, "", stream::read);
        }
        assertThat(counted(provider, "bitswap-malformed")).isEqualTo(3);
        assertThat(cat(start(peer, DIRECT, provider), path)).containsExactly(1);
    }

    @Test
    void closing_the_peer_ends_a_retrieval() {
        Ipfs ipfs = start(peer, DIRECT);
        world.at(Duration.ofSeconds(1), () -> world.spawn("close", peer::close));
        Cid cid = ipfs.computeCid(Source.file(new byte[] {3}), V0);
        assertFails(PeerException.Code.CLOSED, "closed", () -> ipfs.stat(IpfsPath.of(cid)));
    }
}

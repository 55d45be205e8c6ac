package dev.starling.simulation;

import static dev.starling.internal.spaces.files.Layout.CHUNK_BYTES;
import static dev.starling.spaces.Role.READER;
import static dev.starling.spaces.Role.WRITER;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.spaces.content.Reference;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Layout;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.seed.Seed;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Blob;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What applications see of a space's files. Each device has a state folder, and finds the others through a seed. */
@Tag("large")
class SpaceFilesTest {
    private static final String PROTOCOL = "/starling/space-files/1.0.0";
    private static final Duration TIMEOUT = ofSeconds(30);
    private static final byte[] PHOTO = Scenario.bytes(3 * CHUNK_BYTES + 1000, "photo");
    private static final byte[] VIDEO = Scenario.bytes(24 * CHUNK_BYTES, "video");

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final Machine ann = new Machine("ann");
    private final Machine bob = new Machine("bob");
    private final Space family = ann.run(() -> ann.spaces.create("Family", "Ann"));

    private final class Machine {
        final SimulatedHost host;
        final Identity identity = world.newIdentity();
        final List<String> problems = new ArrayList<>();
        Peer peer;
        Spaces spaces;

        Machine(String name) {
            host = world.newHost(name);
            peer = open();
            spaces = run(() -> Spaces.on(peer).onProblem(problems::add));
        }

        private Peer open() {
            return run(() -> {
                StateFolder folder = StateFolder.open(host.folder(), warning -> {});
                return world.peer(
                        identity,
                        options -> options.srp(false).store(folder.store()).bootstrap(seed.address()));
            });
        }

        /** Cuts the power if the machine runs, and starts the peer. */
        void restart() {
            host.crash();
            start();
        }

        void start() {
            peer = open();
            spaces = run(() -> Spaces.on(peer).onProblem(problems::add));
        }

        <T> Pending<T> spawn(Callable<T> program) {
            Pending<T> result = world.pending();
            host.spawn("test", () -> {
                try {
                    result.complete(program.call());
                } catch (Exception e) {
                    result.completeExceptionally(e instanceof RuntimeException plain ? plain : new RuntimeException(e));
                }
            });
            return result;
        }

        <T> T run(Callable<T> program) {
            return spawn(program).await(ofMinutes(10)).orElseThrow();
        }

        PeerId id() {
            return identity.peerId();
        }

        Space space() {
            return spaces.list().getFirst();
        }

        Machine join(Role role) {
            String link = family.invite(host.name(), role).link();
            run(() -> spaces.join(link, TIMEOUT));
            return this;
        }

        Blob blob(String reference) {
            return space().blobs().get(reference);
        }

        /** Adds a file, and puts its reference into a document. */
        String post(String name, byte[] content) {
            String reference = run(() -> space().blobs().add(content).reference());
            space().document("album").edit(document -> document.map("files").set(name, reference));
            return reference;
        }

        Pending<Boolean> startFetch(String reference) {
            return spawn(() -> {
                blob(reference).fetch(TIMEOUT);
                return true;
            });
        }

        void fetch(String reference) {
            assertThat(startFetch(reference).await(ofMinutes(10))).isPresent();
        }

        byte[] read(String reference) {
            return read(reference, 0, Integer.MAX_VALUE);
        }

        byte[] read(String reference, long from, int count) {
            return run(() -> {
                try (SeekableByteChannel channel = blob(reference).open(TIMEOUT)) {
                    return Channels.newInputStream(channel.position(from)).readNBytes(count);
                }
            });
        }

        List<Path> files() {
            return run(() -> {
                try (var all = Files.walk(host.folder())) {
                    return all.filter(file ->
                                    file.getParent() != null && file.getParent().endsWith("files"))
                            .toList();
                }
            });
        }

        /** Changes the only stored file. */
        void alter(Consumer<byte[]> change) {
            Path file = files().getFirst();
            run(() -> {
                byte[] stored = Files.readAllBytes(file);
                change.accept(stored);
                return Files.write(file, stored);
            });
        }

        void serveFilesWith(StreamHandler handler) {
            InternalHost.of(peer.protocolHost()).withdraw(PROTOCOL);
            peer.handle(PROTOCOL, handler);
        }
    }

    @AfterEach
    void close() {
        Baseline.closeBusy(world);
    }

    private Machine addKeeper(long quota) {
        Machine box = new Machine("box");
        box.spaces.keep(ann.id()::equals, quota);
        assertThat(family.addKeeper("Box", Multiaddr.of(box.id())).await(Receipt.Progress::kept, TIMEOUT))
                .isTrue();
        return box;
    }

    private static boolean isKept(Machine writer) {
        return writer.space().receipt().await(Receipt.Progress::kept, TIMEOUT);
    }

    private static Pin pinOf(String reference) {
        return Reference.parse(reference).orElseThrow().pin();
    }

    private static void assertFails(Code code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    /** Makes a transfer of the video take many round trips, and returns once a part of it has arrived. */
    private Pending<Boolean> startSlowFetch(Machine reader, String video) {
        world.latency(ofMillis(100), ofMillis(100));
        Pending<Boolean> fetched = reader.startFetch(video);
        while (reader.space().blobs().storedBytes() == 0) {
            world.run(ofMillis(10));
        }
        assertThat(fetched.isDone()).isFalse();
        return fetched;
    }

    // ---- reading

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK_BYTES - 1, CHUNK_BYTES, CHUNK_BYTES + 1, 5 * CHUNK_BYTES})
    void a_member_fetches_a_file_of_any_size_only_when_it_reads_it(int size) {
        byte[] content = Scenario.bytes(size, "any");
        String reference = ann.post("any", content);
        bob.join(READER);
        world.run(ofMinutes(1));
        assertThat(bob.blob(reference).size()).isEqualTo(size);
        assertThat(bob.files()).isEmpty();

        Path target = bob.host.folder().resolve("saved");
        List<Long> progress = new ArrayList<>();
        byte[] saved = bob.run(() -> {
            bob.blob(reference).saveTo(target, TIMEOUT, progress::add);
            return Files.readAllBytes(target);
        });

        assertThat(saved).isEqualTo(content);
        assertThat(progress).isSorted().endsWith((long) size);
        ann.host.crash();
        bob.restart();
        assertThat(bob.blob(reference).isLocal()).isTrue();
        assertThat(bob.read(reference)).isEqualTo(content);
    }

    @Test
    void a_range_is_fetched_without_the_rest() {
        String video = ann.post("video", VIDEO);
        bob.join(READER);
        int from = 17 * CHUNK_BYTES - 10;

        assertThat(bob.read(video, from, 20)).isEqualTo(Arrays.copyOfRange(VIDEO, from, from + 20));

        ann.host.crash();
        assertThat(bob.blob(video).isLocal()).isFalse();
        assertThat(bob.read(video, from, 20)).isEqualTo(Arrays.copyOfRange(VIDEO, from, from + 20));
        assertThatThrownBy(() -> bob.read(video, 0, 1))
                .hasCauseInstanceOf(IOException.class)
                .hasMessageContaining("no member or keeper has delivered");
    }

    @Test
    void closing_a_channel_ends_its_blocked_read() throws IOException {
        String photo = ann.post("photo", PHOTO);
        bob.join(READER);
        ann.host.crash();
        SeekableByteChannel channel = bob.blob(photo).open();
        Pending<Integer> read = bob.spawn(() -> channel.read(ByteBuffer.allocate(1)));
        world.run(ofSeconds(1));

        channel.close();

        assertThatThrownBy(() -> read.await(ofSeconds(1))).hasCauseInstanceOf(ClosedChannelException.class);
    }

    @Test
    void peers_without_a_store_exchange_files() {
        Peer cat = world.peer(options -> options.bootstrap(seed.address()));
        Peer dan = world.peer(options -> options.bootstrap(seed.address()));
        Space club = Spaces.on(cat).create("Club", "Cat");
        Space joined = Spaces.on(dan).join(club.invite("Dan", READER).link(), TIMEOUT);

        Blob photo = joined.blobs().get(club.blobs().add(PHOTO).reference());
        photo.fetch(TIMEOUT);

        assertThat(photo.isLocal()).isTrue();
        assertThat(joined.blobs().storedBytes()).isEqualTo(club.blobs().storedBytes());
    }

    @Test
    void other_text_a_wrong_key_and_a_reader_that_adds_get_clear_errors() {
        String photo = ann.post("photo", PHOTO);
        bob.join(READER);

        assertThatIllegalArgumentException().isThrownBy(() -> bob.blob("photo.jpg"));
        assertThatIllegalStateException().isThrownBy(() -> bob.space().blobs().add(PHOTO));
        String wrongKey = new Reference(pinOf(photo), Bytes.wrap(new byte[32])).text();
        assertThatThrownBy(() -> bob.read(wrongKey)).hasMessageContaining("does not decrypt");
    }

    // ---- resuming

    @Test
    void a_fetch_continues_after_a_lost_connection() {
        String video = ann.post("video", VIDEO);
        Pending<Boolean> fetched = startSlowFetch(bob.join(READER), video);

        bob.host.resetConnections();
        bob.host.disconnect(ofSeconds(15));

        assertThat(fetched.await(ofMinutes(5))).isPresent();
        assertThat(bob.read(video)).isEqualTo(VIDEO);
    }

    @Test
    void a_fetch_keeps_its_chunks_through_a_kill() {
        String video = ann.post("video", VIDEO);
        var unused = startSlowFetch(bob.join(READER), video);

        bob.host.kill();
        ann.host.crash();
        bob.start();

        assertThat(bob.read(video, 0, 100)).isEqualTo(Arrays.copyOf(VIDEO, 100));
        ann.start();
        bob.fetch(video);
        assertThat(bob.read(video)).isEqualTo(VIDEO);
    }

    @Test
    void a_fetch_keeps_its_first_16_mib_through_a_power_cut() {
        byte[] content = Scenario.bytes(140 * CHUNK_BYTES, "long");
        String video = ann.post("video", content);
        int last = 63 * CHUNK_BYTES;
        bob.join(READER).read(video, 0, last + 1);
        world.run(ofSeconds(1));

        ann.host.crash();
        bob.restart();

        assertThat(bob.blob(video).isLocal()).isFalse();
        assertThat(bob.read(video, last, 100)).isEqualTo(Arrays.copyOfRange(content, last, last + 100));
    }

    @Test
    void a_chunk_that_a_crash_has_torn_is_fetched_again_before_the_file_counts_as_local() {
        String photo = ann.post("photo", PHOTO);
        bob.join(READER).read(photo, 2L * CHUNK_BYTES, 1);
        bob.host.kill();
        bob.alter(stored -> stored[(int) Layout.chunkOffset(2)] ^= 1);
        bob.start();

        bob.fetch(photo);

        ann.host.crash();
        assertThat(bob.read(photo)).isEqualTo(PHOTO);
    }

    @Test
    void a_damaged_or_removed_copy_is_reported_and_fetched_again() {
        String photo = ann.post("photo", PHOTO);
        bob.join(READER).fetch(photo);

        bob.alter(stored -> stored[CHUNK_BYTES + 100] ^= 1);
        assertThat(bob.read(photo)).isEqualTo(PHOTO);
        assertThat(bob.problems).singleElement().asString().contains("damaged");

        bob.fetch(photo);
        Path file = bob.files().getFirst();
        bob.run(() -> Files.deleteIfExists(file));
        assertThat(bob.read(photo)).isEqualTo(PHOTO);
    }

    // ---- bad sources, and callers without the right

    @Test
    void a_source_that_lies_is_counted_and_replaced() {
        Machine box = addKeeper(64 << 20);
        String photo = ann.post("photo", PHOTO);
        assertThat(isKept(ann)).isTrue();
        Layout layout = new Layout(pinOf(photo));
        box.alter(stored -> {
            // The keeper's own checksum is right, so it sends the wrong chunk.
            stored[0] ^= 1;
            int entry = (int) layout.entryOffset(0);
            byte[] proof = Arrays.copyOfRange(stored, entry + Integer.BYTES, entry + layout.entryBytes());
            int crc = Layout.crcOf(Arrays.copyOf(stored, layout.sealedBytes(0)));
            ByteBuffer.wrap(stored).put(entry, layout.entry(0, crc, proof));
        });
        bob.join(READER);
        world.run(ofSeconds(10));

        assertThat(bob.read(photo)).isEqualTo(PHOTO);
        assertThat(bob.peer.status().counters()).containsEntry("host.spaces-dropped", 1L);
    }

    @Test
    void a_source_that_trickles_delays_a_read_by_only_seconds() {
        Machine box = addKeeper(64 << 20);
        String photo = ann.post("photo", PHOTO);
        assertThat(isKept(ann)).isTrue();
        List<Stream> asked = new ArrayList<>();
        box.serveFilesWith(stream -> {
            asked.add(stream);
            while (true) {
                stream.write(new byte[1]);
                world.sleep(ofSeconds(1));
            }
        });
        bob.join(READER);
        world.run(ofSeconds(10));
        Duration start = world.elapsed();

        assertThat(bob.read(photo)).isEqualTo(PHOTO);
        assertThat(asked).isNotEmpty();
        assertThat(world.elapsed().minus(start)).isLessThan(ofSeconds(6));
    }

    @Test
    void two_partial_copies_make_a_whole_one() {
        String photo = ann.post("photo", Arrays.copyOf(PHOTO, 2 * CHUNK_BYTES));
        Machine cat = new Machine("cat").join(READER);
        Machine dan = new Machine("dan").join(READER);
        bob.join(READER);
        cat.read(photo, CHUNK_BYTES, 1);
        dan.fetch(photo);
        dan.alter(stored -> stored[(int) Layout.chunkOffset(1)] ^= 1);
        ann.host.crash();

        assertThat(bob.read(photo)).isEqualTo(Arrays.copyOf(PHOTO, 2 * CHUNK_BYTES));
    }

    @Test
    void the_running_fetch_of_a_removed_device_ends() {
        String video = ann.post("video", Scenario.bytes(64 * CHUNK_BYTES, "long"));
        Pending<Boolean> fetched = startSlowFetch(bob.join(READER), video);

        family.remove(bob.id());

        assertFails(Code.NOT_FOUND, () -> fetched.await(ofMinutes(1)));
        assertThat(bob.blob(video).isLocal()).isFalse();
    }

    @Test
    void only_a_member_gets_a_chunk_whatever_the_caller_knows() {
        Pin photo = pinOf(ann.post("photo", PHOTO));
        byte[] header = ByteBuffer.allocate(73)
                .put(Bytes.fromHex(family.id()).backingArray())
                .put((byte) 0)
                .put(photo.id().backingArray())
                .putLong(photo.size())
                .array();
        Callable<Stream> open = () -> {
            Stream stream = bob.peer.open(ann.id(), PROTOCOL);
            stream.write(header);
            return stream;
        };
        assertFails(Code.RESET, () -> bob.run(() -> firstChunk(open.call())));

        bob.join(READER);
        Stream stream = bob.run(open);
        assertThat(bob.run(() -> firstChunk(stream))).startsWith(0);

        family.remove(bob.id());
        assertFails(Code.RESET, () -> bob.run(() -> firstChunk(stream)));
    }

    private static byte[] firstChunk(Stream stream) {
        stream.write(new byte[Integer.BYTES]);
        return stream.readExactly(1 + 64 + Layout.SEALED_BYTES);
    }

    // ---- keepers

    @Test
    void members_that_are_never_online_together_exchange_a_file_that_the_keeper_cannot_read() {
        Machine box = addKeeper(64 << 20);
        bob.join(WRITER).host.crash();
        byte[] letter = "Dear Bob, ".repeat(40_000).getBytes(StandardCharsets.UTF_8);
        String reference = ann.post("letter", letter);
        assertThat(isKept(ann)).isTrue();
        ann.host.crash();
        box.restart();

        bob.start();

        assertThat(bob.read(reference)).isEqualTo(letter);
        Path kept = box.files().getFirst();
        assertThat(box.run(() -> Files.readString(kept, StandardCharsets.ISO_8859_1)))
                .doesNotContain("Dear Bob");
    }

    @Test
    void a_receipt_names_a_keeper_only_with_the_files_even_those_of_an_earlier_run() {
        Machine box = addKeeper(64 << 20);
        box.host.crash();
        String video = ann.post("video", VIDEO);
        assertThat(family.receipt().await(Receipt.Progress::saved, TIMEOUT)).isTrue();
        ann.restart();
        world.latency(ofMillis(100), ofMillis(100));
        box.start();

        assertThat(ann.space().receipt().await(Receipt.Progress::kept, ofMinutes(5)))
                .isTrue();

        box.restart();
        assertThat(box.blob(video).isLocal()).isTrue();
    }

    @Test
    void a_keeper_without_room_is_reported_and_takes_the_files_that_fit() {
        Machine box = addKeeper(2 << 20);
        Receipt before = family.receipt();
        String video = ann.post("video", VIDEO);
        String photo = ann.post("photo", PHOTO);

        assertThat(isKept(ann)).isFalse();

        assertThat(before.progress().kept()).isTrue();
        assertThat(ann.problems).singleElement().asString().contains("exceeds the quota of " + box.id());
        assertThat(box.blob(photo).isLocal()).isTrue();
        assertThat(box.files()).hasSize(1);
        assertThat(bob.join(READER).read(video)).isEqualTo(VIDEO);
    }

    @Test
    void a_keeper_with_a_full_disk_is_reported_and_gets_the_file_later() {
        Machine box = addKeeper(64 << 20);
        world.latency(ofMillis(100), ofMillis(100));
        ann.post("video", VIDEO);
        while (box.space().blobs().storedBytes() == 0) {
            world.run(ofMillis(10));
        }
        box.host.fillDisk(ofMinutes(1));

        assertThat(isKept(ann)).isFalse();
        assertThat(ann.problems).anyMatch(problem -> problem.contains("cannot write to its disk"));
        assertThat(family.receipt().await(Receipt.Progress::kept, ofMinutes(5))).isTrue();
    }

    @Test
    void a_keeper_that_finds_damage_gets_the_file_again() {
        Machine box = addKeeper(64 << 20);
        String photo = ann.post("photo", PHOTO);
        assertThat(isKept(ann)).isTrue();
        box.alter(stored -> stored[0] ^= 1);

        bob.join(READER);
        world.run(ofSeconds(10));

        assertThat(bob.read(photo)).isEqualTo(PHOTO);
        world.run(ofSeconds(10));

        assertThat(box.problems).singleElement().asString().contains("damaged");
        ann.host.crash();
        bob.host.crash();
        assertThat(box.read(photo)).isEqualTo(PHOTO);
    }

    @Test
    void a_device_can_hold_all_files() {
        String photo = ann.post("photo", PHOTO);
        bob.join(READER).space().blobs().fetchAll(true);
        String video = ann.post("video", VIDEO);
        world.run(TIMEOUT);
        assertThat(List.of(bob.blob(photo), bob.blob(video))).allMatch(Blob::isLocal);

        bob.space().blobs().fetchAll(false);
        String later = ann.post("later", PHOTO);
        world.run(TIMEOUT);
        assertThat(bob.blob(later).isLocal()).isFalse();
    }

    @Test
    void closing_a_peer_waits_for_the_keeper_to_fetch_a_new_file() {
        Machine box = addKeeper(64 << 20);
        world.latency(ofMillis(50), ofMillis(50));
        String video = ann.post("video", VIDEO);

        ann.run(() -> {
            ann.peer.close();
            return true;
        });

        assertThat(box.blob(video).isLocal()).isTrue();
    }

    // ---- freeing space

    private static void delete(Machine writer, String name) {
        writer.space().document("album").edit(document -> document.map("files").delete(name));
    }

    @Test
    void deleting_the_last_reference_frees_the_space_on_every_device() {
        Machine box = addKeeper(64 << 20);
        Machine cat = new Machine("cat").join(READER);
        String photo = bob.join(WRITER).post("photo", PHOTO);
        String other = bob.post("other", PHOTO);
        family.document("favourites").edit(document -> document.text("note").insert(0, "See " + other + "!"));
        ann.fetch(photo);
        cat.read(photo, 0, 1);
        assertThat(isKept(bob)).isTrue();
        cat.host.crash();

        delete(bob, "photo");
        delete(bob, "other");
        world.run(ofMinutes(5));
        cat.start();
        world.run(ofMinutes(1));

        assertThat(ann.files()).isEmpty();
        assertThat(cat.files()).isEmpty();
        for (Machine holder : List.of(bob, box)) {
            assertThat(holder.files()).hasSize(1);
            assertThat(holder.space().blobs().storedBytes()).isEqualTo(new Layout(pinOf(other)).storedBytes());
        }
        assertThat(cat.read(other)).isEqualTo(PHOTO);
    }

    @Test
    void a_full_keeper_takes_a_refused_file_when_another_is_deleted() {
        Machine box = addKeeper(1 << 20);
        ann.post("first", PHOTO);
        assertThat(isKept(ann)).isTrue();
        String second = ann.post("second", PHOTO);
        assertThat(isKept(ann)).isFalse();

        delete(ann, "first");
        ann.run(family::compact);

        assertThat(isKept(ann)).isTrue();
        assertThat(box.blob(second).isLocal()).isTrue();
    }

    @Test
    void a_compaction_that_is_not_durable_erases_nothing() {
        String photo = ann.post("photo", PHOTO);
        assertThat(family.receipt().await(Receipt.Progress::saved, TIMEOUT)).isTrue();
        ann.host.fillDisk(ofMinutes(1));

        delete(ann, "photo");
        ann.run(family::compact);
        world.run(TIMEOUT);

        assertThat(ann.blob(photo).isLocal()).isTrue();
        world.run(ofMinutes(3));
        assertThat(ann.files()).isEmpty();
    }

    @Test
    void a_keeper_regains_an_erased_file_to_which_an_offline_edit_refers() {
        Machine box = addKeeper(64 << 20);
        String photo = ann.post("photo", PHOTO);
        bob.join(WRITER).fetch(photo);
        bob.host.disconnect(ofMinutes(4));
        bob.space()
                .document("favourites")
                .edit(document -> document.map("files").set("best", photo));
        delete(ann, "photo");
        ann.run(family::compact);
        world.run(TIMEOUT);
        assertThat(box.files())
                .as("the files while Bob's session may still deliver a reference")
                .hasSize(1);
        world.run(ofMinutes(3));
        assertThat(box.files()).isEmpty();

        world.run(ofMinutes(15));

        assertThat(box.blob(photo).isLocal()).isTrue();
    }

    // ---- the disk

    @Test
    void a_full_disk_or_a_failing_stream_adds_nothing() {
        InputStream failing = new SequenceInputStream(new ByteArrayInputStream(PHOTO), new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("the card was pulled");
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return read();
            }
        });
        assertThatThrownBy(() -> ann.run(() -> family.blobs().add(failing))).hasRootCauseMessage("the card was pulled");
        ann.host.fillDisk(ofSeconds(5));
        assertFails(Code.STORAGE, () -> ann.post("photo", PHOTO));

        assertThat(ann.files()).isEmpty();
        assertThat(family.blobs().storedBytes()).isZero();
        world.run(ofSeconds(5));
        assertThat(ann.read(ann.post("photo", PHOTO))).isEqualTo(PHOTO);
    }

    @Test
    void a_reader_with_a_full_disk_gets_an_error_and_continues_later() {
        String photo = ann.post("photo", PHOTO);
        bob.join(READER).host.fillDisk(ofSeconds(5));

        assertFails(Code.STORAGE, () -> bob.fetch(photo));

        world.run(ofSeconds(5));
        assertThat(bob.read(photo)).isEqualTo(PHOTO);
    }

    @Test
    void a_file_without_a_reference_lasts_for_its_run() {
        String photo = ann.run(() -> family.blobs().add(PHOTO).reference());
        world.run(ofMinutes(10));
        assertThat(ann.read(photo)).isEqualTo(PHOTO);

        ann.restart();
        world.run(ofSeconds(1));

        assertThat(ann.files()).isEmpty();
    }

    @Test
    void a_file_whose_reference_was_lost_in_a_crash_waits_for_the_device_that_has_it() {
        Machine cat = new Machine("cat").join(READER);
        bob.join(READER);
        String photo = ann.run(() -> family.blobs().add(PHOTO).reference());
        cat.host.crash();
        ann.host.failDisk(1, ofSeconds(2));
        family.document("album").edit(document -> document.map("files").set("photo", photo));
        world.run(ofSeconds(1));
        bob.host.crash();
        ann.host.crash();
        world.run(ofSeconds(5));

        ann.start();
        cat.start();
        assertThat(ann.space().awaitSynced(TIMEOUT)).isTrue();
        assertThat(ann.space().documents()).isEmpty();
        world.run(ofMinutes(10));
        bob.start();

        assertThat(bob.read(photo)).isEqualTo(PHOTO);
    }

    @Test
    void a_leftover_waits_only_thirty_days_for_an_absent_device() {
        Machine cat = new Machine("cat").join(READER);
        bob.join(READER).host.crash();
        ann.run(() -> family.blobs().add(PHOTO));
        ann.restart();
        assertThat(ann.space().awaitSynced(TIMEOUT)).isTrue();
        assertThat(ann.space().blobs().storedBytes()).isPositive();

        ann.host.kill();
        ann.host.shiftClock(ofDays(30));
        cat.host.shiftClock(ofDays(30));
        ann.start();
        world.run(ofMinutes(1));

        assertThat(ann.files()).isEmpty();
    }

    @Test
    void a_damaged_journal_erases_no_file() {
        ann.post("photo", PHOTO);
        assertThat(family.receipt().await(Receipt.Progress::saved, TIMEOUT)).isTrue();
        ann.host.crash();
        Path store = ann.files().getFirst().resolveSibling("..").normalize();
        ann.run(() -> {
            try (var journals = Files.list(store)) {
                for (Path journal : journals.filter(Files::isRegularFile).toList()) {
                    Files.write(journal, new byte[(int) Files.size(journal)]);
                }
            }
            return true;
        });

        ann.start();
        world.run(ofMinutes(1));
        ann.restart();
        world.run(ofMinutes(1));

        assertThat(ann.files()).anyMatch(file -> file.toString().endsWith(".own"));
    }

    @Test
    void deleting_a_space_removes_its_files_and_ends_their_readers() {
        String video = ann.post("video", VIDEO);
        bob.join(READER).fetch(ann.post("photo", PHOTO));
        Space joined = bob.space();
        world.latency(ofMillis(100), ofMillis(100));
        Pending<Boolean> fetched = bob.startFetch(video);
        while (bob.files().size() < 2) {
            world.run(ofMillis(10));
        }

        bob.run(() -> {
            bob.spaces.delete(joined);
            return true;
        });

        assertFails(Code.CLOSED, () -> fetched.await(TIMEOUT));
        bob.restart();
        assertThat(bob.files()).isEmpty();
    }
}

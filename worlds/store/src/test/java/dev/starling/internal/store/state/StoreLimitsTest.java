package dev.starling.internal.store.state;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.AtomicFile;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.srp.SrpCodec;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bounds on a store's memory, disk space and retries, and its handling of content that it cannot use. */
class StoreLimitsTest {
    private static final SrpPacket A = Packets.of("a");
    private static final SrpPacket B = Packets.of("b");
    private static final SrpPacket C = Packets.of("c");

    /** The backlog counts each packet with an overhead of 128 bytes. */
    private static final StoreSettings TWO_PACKETS =
            StoreSettings.DEFAULT.backlogBytes(2L * (128 + SrpCodec.encode(A).length));

    private final FaultyFolder root = new FaultyFolder(new SplittableRandom(1));
    private final FaultyFolder packets = new FaultyFolder(new SplittableRandom(2));
    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();

    private StateWriter writer(StoreSettings settings) {
        StateWriter writer = new StateWriter(root, packets, settings, warnings::add);
        writer.open(0);
        return writer;
    }

    private FolderStore store(LogFolder folder, StoreSettings settings) {
        StateWriter writer = new StateWriter(root, folder, settings, warnings::add);
        return new FolderStore("store", writer, name -> root, settings, warnings::add, System::nanoTime, () -> {});
    }

    private static boolean put(StateWriter writer, long nowNs, SrpPacket... all) {
        List<PacketChange> changes =
                Stream.of(all).<PacketChange>map(PacketChange.Put::new).toList();
        return writer.commit(changes, null, /* asked= */ true, /* last= */ false, nowNs);
    }

    @Test
    void the_first_failed_commit_already_drops_the_oldest_packets_beyond_the_backlog() {
        StateWriter writer = writer(TWO_PACKETS);
        packets.mode(FaultyFolder.Mode.READ_ONLY);
        assertThat(put(writer, 0, A, B, C, C, C)).isFalse();
        assertThat(writer.status(0).dropped()).isOne();
        packets.mode(FaultyFolder.Mode.FINE);
        assertThat(put(writer, writer.wakeAtNs())).isTrue();
        assertThat(new StateWriter(root, packets, TWO_PACKETS, warnings::add)
                        .open(0)
                        .packets())
                .containsExactly(B, C);
    }

    @Test
    void the_backoff_continues_after_a_brief_recovery_and_restarts_after_a_long_one() {
        StateWriter writer = writer(StoreSettings.DEFAULT);
        List<Long> delays = new ArrayList<>();
        for (long nowNs : List.of(0L, 10 * SECOND, 20 * SECOND, HOUR)) {
            packets.mode(FaultyFolder.Mode.READ_ONLY);
            assertThat(put(writer, nowNs, Packets.of("at " + nowNs))).isFalse();
            delays.add((writer.wakeAtNs() - nowNs) / SECOND);
            packets.mode(FaultyFolder.Mode.FINE);
            assertThat(put(writer, writer.wakeAtNs())).isTrue();
        }
        assertThat(delays).containsExactly(1L, 2L, 4L, 1L);
    }

    @Test
    void a_request_for_durability_beyond_the_queue_is_refused_at_once() throws InterruptedException {
        CompletableFuture<Boolean> diskResponds = new CompletableFuture<>();
        LogFolder stalled = new ForwardingFolder(packets) {
            @Override
            public SortedSet<String> names() throws IOException {
                diskResponds.join();
                return super.names();
            }
        };
        BlockingQueue<Boolean> results = new LinkedBlockingQueue<>();
        try (FolderStore store = store(stalled, StoreSettings.DEFAULT.queue(1))) {
            store.whenDurable(results::add);
            store.whenDurable(results::add);
            Boolean immediate = results.poll();
            diskResponds.complete(true);
            assertThat(immediate).isFalse();
            assertThat(results.poll(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void an_error_while_loading_is_reported_and_the_peer_starts_without_its_state() throws Exception {
        LogFolder broken = new ForwardingFolder(packets) {
            @Override
            public SortedSet<String> names() {
                throw new NoClassDefFoundError("missing");
            }
        };
        try (FolderStore store = store(broken, StoreSettings.DEFAULT)) {
            assertThat(warnings.poll(20, TimeUnit.SECONDS)).contains("NoClassDefFoundError");
            assertThat(store.load()).isEqualTo(SrpState.EMPTY);
            assertThat(store.status().writing()).isFalse();
        }
    }

    @Test
    void the_status_counts_a_stored_value_that_is_not_a_packet() throws IOException {
        try (SegmentLog log = SegmentLog.open(packets, SegmentLog.Limits.DEFAULT, null)) {
            log.append(new byte[] {1, 2, 3});
            log.force();
        }
        assertThat(writer(StoreSettings.DEFAULT).status(0).mismatched()).isOne();
    }

    @Test
    void removed_values_do_not_make_the_log_compact_before_its_segments_are_full() throws IOException {
        SegmentLog.Limits limits = new SegmentLog.Limits(16 << 10, 3);
        long largest = 0;
        try (SegmentLog log = SegmentLog.open(packets, limits, null)) {
            for (int value = 0; value < 60; value++) {
                log.remove(log.append(ByteBuffer.allocate(1000).putInt(value).array()));
                largest = Math.max(largest, log.diskBytes());
            }
        }
        assertThat(largest).isBetween(44L << 10, 48L << 10);
    }

    @Test
    void a_segment_is_not_taken_for_damaged_because_the_process_has_no_descriptors() {
        put(writer(StoreSettings.DEFAULT), 0, A);
        LogFolder exhausted = new ForwardingFolder(packets) {
            @Override
            public byte[] read(String name, int bytesMax) throws IOException {
                throw new IOException("Too many open files");
            }
        };
        assertThatIOException().isThrownBy(() -> SegmentLog.open(exhausted, SegmentLog.Limits.DEFAULT, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"route 1", "clock", "clock soon", "peer zz 192.0.2.7:1 0"})
    void an_invalid_line_in_the_list_of_peers_is_damage_even_with_a_valid_checksum(String line) {
        byte[] content = Bytes.utf8("starling peers 1\n" + line + "\n").toArray();
        Bytes file = Bytes.concat(Bytes.wrap(content), Bytes.wrap(AtomicFile.checksumLine(content, content.length)));
        assertThatExceptionOfType(AtomicFile.CorruptFileException.class)
                .isThrownBy(() -> PeersFile.decode(file.toArray()))
                .withMessageContaining("line");
    }
}

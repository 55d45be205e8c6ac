package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.host.store.LogFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Files that cannot be read at the start, on a disk that accepts writes. */
class RetriedReadTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Bytes OLD = Bytes.utf8("old");
    private static final Bytes NEW = Bytes.utf8("new");

    private final FaultyFolder disk = new FaultyFolder(new SplittableRandom(1));
    private final Set<String> unreadable = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final LogFolder folder = new ForwardingFolder(disk) {
        @Override
        public byte[] read(String name, int bytesMax) throws IOException {
            if (unreadable.contains(name)) {
                throw new IOException("Input/output error");
            }
            return super.read(name, bytesMax);
        }
    };
    private final StateWriter writer =
            new StateWriter(folder, new FaultyFolder(new SplittableRandom(2)), StoreSettings.DEFAULT, warnings::add);

    private FolderProtocolStore open() {
        FolderProtocolStore store = new FolderProtocolStore(folder, () -> {});
        store.read(warnings::add);
        return store;
    }

    private FolderProtocolStore restartWithout(String name) throws IOException {
        FolderProtocolStore before = open();
        before.writeBlob(OLD);
        before.add(OLD);
        before.write();
        unreadable.add(name);
        writer.open(0);
        FolderProtocolStore store = open();
        writer.add(store);
        return store;
    }

    private boolean commit(long nowNs) {
        return writer.commit(List.of(), null, true, false, nowNs);
    }

    @Test
    void a_blob_is_replaced_only_after_its_user_has_merged_it() throws IOException {
        FolderProtocolStore store = restartWithout("whole");
        List<Runnable> merges = new ArrayList<>();
        store.onLateBlob((stored, merged) -> merges.add(() -> {
            store.writeBlob(Bytes.concat(stored, NEW));
            merged.run();
        }));
        store.writeBlob(NEW);
        assertThat(commit(0)).isFalse();
        unreadable.clear();
        assertThat(commit(writer.wakeAtNs())).isFalse();
        assertThat(open().readBlob()).isEqualTo(OLD);
        merges.forEach(Runnable::run);
        assertThat(commit(SECOND)).isTrue();
        assertThat(open().readBlob().text()).isEqualTo("oldnew");
        assertThat(writer.wakeAtNs()).isEqualTo(Env.NEVER);
        assertThat(warnings).singleElement().asString().contains("cannot read");
    }

    @Test
    void a_blob_that_stays_unreadable_delays_writes_only_for_minutes_and_is_kept() throws IOException {
        FolderProtocolStore store = restartWithout("whole");
        byte[] before = disk.content("whole");
        store.onLateBlob((stored, merged) -> merged.run());
        store.writeBlob(NEW);
        for (long nowNs = 0; !commit(nowNs); nowNs = writer.wakeAtNs()) {
            assertThat(writer.wakeAtNs()).isBetween(nowNs + 1, 180 * SECOND);
        }
        assertThat(disk.content("whole.unread")).isEqualTo(before);
        assertThat(warnings.getLast()).contains("whole.unread");
    }

    @Test
    void a_blob_whose_user_cannot_merge_is_kept_beside_an_earlier_one() throws IOException {
        disk.plant("whole.unread", new byte[1]);
        restartWithout("whole").writeBlob(NEW);
        byte[] before = disk.content("whole");
        assertThat(commit(0)).isTrue();
        assertThat(disk.content("whole.unread-2")).isEqualTo(before);
    }

    @Test
    void records_of_an_unreadable_segment_are_delivered_later() throws IOException {
        FolderProtocolStore store = restartWithout(Segment.name(1));
        List<Bytes> late = new ArrayList<>();
        store.onLateRecords((stored, merged) -> late.addAll(stored));
        store.add(NEW);
        assertThat(commit(0)).isTrue();
        unreadable.clear();
        commit(writer.wakeAtNs());
        assertThat(late).containsExactly(OLD, NEW);
    }

    @Test
    void a_log_with_an_unreadable_segment_is_not_deleted_as_empty() throws IOException {
        FolderProtocolStore store = restartWithout(Segment.name(1));
        store.writeBlob(Bytes.EMPTY);
        store.write();
        store.release(warnings::add);
        unreadable.clear();
        assertThat(open().records()).containsExactly(OLD);
    }

    @Test
    void a_run_that_ends_before_it_can_read_the_known_peers_leaves_their_files() throws IOException {
        new PeersFile(disk).write(new PeersFile.Content(List.of(), 7));
        new PeerStoreFile(disk).write(OLD);
        unreadable.addAll(List.of(PeersFile.NAME, PeerStoreFile.NAME));
        writer.open(0);
        writer.peersRead().deliverTo((stored, merged) -> merged.run());
        writer.peerStoreRead().deliverTo((stored, merged) -> merged.run());
        writer.book(NEW);
        writer.commit(List.of(), PeersFile.Content.EMPTY, true, true, 0);
        assertThat(new PeersFile(disk).read(warnings::add).clock()).isEqualTo(7);
        assertThat(new PeerStoreFile(disk).read(warnings::add)).isEqualTo(OLD);
    }

    @Test
    void compaction_does_not_drop_a_segment_that_can_be_read_again() throws IOException {
        restartWithout(Segment.name(1));
        try (SegmentLog log = SegmentLog.open(folder, new SegmentLog.Limits(16 << 10, 3), null)) {
            unreadable.clear();
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            log.remove(log.append(new byte[1000]));
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
        assertThat(open().records()).contains(OLD);
    }
}

package register;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.io.IOException;
import java.io.Serializable;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Replaces one file at each flush, and supports snapshots of one chunk. MicroRaft's own store uses SQLite, which is native code. */
@SuppressWarnings("serial") // MicroRaft's default model is serializable, but its interfaces do not say so.
final class FileStore implements RaftStore, Serializable {
    private final TreeMap<Long, LogEntry> log = new TreeMap<>();
    private transient Path file;
    private RaftEndpointPersistentState self;
    private RaftGroupMembersView members;
    private RaftTermPersistentState term = new DefaultRaftModelFactory()
            .createRaftTermPersistentStateBuilder()
            .setTerm(0)
            .build();
    private SnapshotChunk chunk;

    static FileStore open(Path file) throws IOException {
        FileStore store =
                Files.exists(file) ? Bytes.decode(Files.readAllBytes(file), FileStore.class) : new FileStore();
        store.file = file;
        // A killed process may have left a state that is not durable yet.
        store.flush();
        return store;
    }

    Optional<RestoredRaftState> restored() {
        if (self == null || members == null) {
            return Optional.empty();
        }
        SnapshotEntry snapshot = null;
        if (chunk != null) {
            truncateLogEntriesUntil(chunk.getIndex());
            snapshot = new DefaultRaftModelFactory()
                    .createSnapshotEntryBuilder()
                    .setIndex(chunk.getIndex())
                    .setTerm(chunk.getTerm())
                    .setSnapshotChunks(List.of(chunk))
                    .setGroupMembersView(chunk.getGroupMembersView())
                    .build();
        }
        return Optional.of(new RestoredRaftState(self, members, term, snapshot, new ArrayList<>(log.values())));
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState value) throws IOException {
        self = value;
        flush();
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView value) throws IOException {
        members = value;
        flush();
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState value) throws IOException {
        term = value;
        flush();
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        entries.forEach(entry -> log.put(entry.getIndex(), entry));
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk value) {
        chunk = value;
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        log.tailMap(index, true).clear();
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        log.headMap(index, true).clear();
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        // A snapshot of one chunk is never incomplete.
    }

    @Override
    public void flush() throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.write(next, Bytes.encode(this), CREATE, TRUNCATE_EXISTING, SYNC);
        Files.move(next, file, ATOMIC_MOVE);
        try (FileChannel folder = FileChannel.open(file.getParent(), READ)) {
            folder.force(true);
        }
    }
}

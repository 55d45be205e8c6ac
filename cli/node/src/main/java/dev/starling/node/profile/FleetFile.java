package dev.starling.node.profile;

import dev.starling.core.Bytes;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Membership;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/**
 * The file with a profile's {@link FleetState}: a header line, the CRC-32C of the state, and the state. A spare copy is written first, so it
 * has every removal that the file has had. So has the anchor, which is written only when the list changes. If it alone remains, the members
 * supply the rest. They cannot replace it, because a removed machine could then offer a list from before its removal.
 *
 * <p>{@code fleet.list} has the line {@code starling-fleet 1}, the CRC-32C of the rest (4 bytes, big-endian), and the fields 1: this
 * machine's peer id, 2: the state, and 3: a removed peer id, repeated. Those ids stay when the machine leaves, and enter the list of a
 * fleet that it creates.
 */
public record FleetFile(UserFolders folders) implements FleetState.Store {
    private static final Bytes HEADER = Bytes.utf8("starling-fleet 1\n");

    public Path path() {
        return folders.data().resolve("fleet.list");
    }

    /** Returns the place of the fleet's private key, which most members lack. */
    public Path keyPath() {
        return folders.data().resolve("fleet.key");
    }

    private Path sparePath() {
        return folders.data().resolve("fleet.spare");
    }

    private Path anchorPath() {
        return folders.data().resolve("fleet.anchor");
    }

    /** Reads the state, from a copy if the file is damaged, or throws with {@code STORAGE}. */
    public FleetState read() {
        if (!ProfileFiles.mayExist(path())) {
            return FleetState.NONE;
        }
        return readFrom(path())
                .or(this::readCopy)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.STORAGE,
                        path() + " is damaged, and so are its copies; restore it from this machine's backup,"
                                + " or delete it and join the fleet again"));
    }

    private Optional<FleetState> readCopy() {
        return readIfPresent(sparePath()).or(() -> readIfPresent(anchorPath()));
    }

    private static Optional<FleetState> readIfPresent(Path file) {
        return ProfileFiles.mayExist(file) ? readFrom(file) : Optional.empty();
    }

    private boolean isAnchored(FleetState state) {
        return readIfPresent(anchorPath()).equals(Optional.of(state.withoutConfirmations()));
    }

    /** Returns empty if the file is damaged. */
    private static Optional<FleetState> readFrom(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            Bytes header = Bytes.wrap(in.readNBytes(HEADER.length() + Integer.BYTES));
            Bytes state = Bytes.wrap(in.readNBytes(2 * Membership.ENCODED_BYTES_MAX));
            return header.equals(headerOf(state)) ? Optional.of(FleetState.decode(state)) : Optional.empty();
        } catch (IOException e) {
            throw new PeerException(PeerException.Code.STORAGE, "cannot read " + file + ": " + FileProblems.text(e), e);
        } catch (IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    /**
     * Restores a damaged file, and brings the copies up to date, which an earlier release does not write.
     *
     * @param remembered the state that this process has read last
     * @return whether the file was damaged and is whole again
     * @throws PeerException with {@code STORAGE} if a file cannot be read or written
     */
    public boolean repair(FleetState remembered) {
        if (!ProfileFiles.mayExist(path())
                || readFrom(path())
                        .filter(state -> readIfPresent(sparePath()).equals(Optional.of(state)) && isAnchored(state))
                        .isPresent()) {
            return false;
        }
        try (LockFile _ = folders.lock("fleet")) {
            Optional<FleetState> stored = readFrom(path());
            if (stored.isPresent()) {
                writeCopies(stored.get());
                return false;
            }
            Optional<FleetState> restored = readCopy()
                    .map(copy -> copy.including(remembered))
                    .or(() -> Optional.of(remembered).filter(state -> !state.equals(FleetState.NONE)));
            restored.ifPresent(this::write);
            return restored.isPresent();
        }
    }

    private static Bytes headerOf(Bytes state) {
        CRC32C checksum = new CRC32C();
        checksum.update(state.backingArray());
        return Bytes.concat(
                HEADER,
                Bytes.wrap(ByteBuffer.allocate(Integer.BYTES)
                        .putInt((int) checksum.getValue())
                        .array()));
    }

    @Override
    public FleetState update(UnaryOperator<FleetState> change) {
        try (LockFile _ = folders.lock("fleet")) {
            FleetState before = read();
            FleetState after = change.apply(before);
            if (after.equals(before)) {
                ProfileFiles.syncEarlierAttempts(folders.data());
            } else {
                write(after);
            }
            return after;
        }
    }

    private void write(FleetState state) {
        writeCopies(state);
        writeTo(path(), state);
    }

    private void writeCopies(FleetState state) {
        if (!isAnchored(state)) {
            writeTo(anchorPath(), state.withoutConfirmations());
        }
        writeTo(sparePath(), state);
    }

    private static void writeTo(Path file, FleetState state) {
        Bytes encoded = state.encode();
        byte[] content = Bytes.concat(headerOf(encoded), encoded).toArray();
        try {
            try {
                StagedFile.replace(file, content, StagedFile.Access.OWNER_ONLY);
            } catch (IOException e) {
                FullDisk.replaceCopy(file, content, e);
            }
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + file + ": " + FileProblems.text(e), e);
        }
    }
}

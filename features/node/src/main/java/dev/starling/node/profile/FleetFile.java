package dev.starling.node.profile;

import dev.starling.core.Bytes;
import dev.starling.net.FileProblems;
import dev.starling.net.disk.StagedFile;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Membership;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;

/** The file with a profile's {@link FleetState}: a header line, the CRC-32C of the state, and the state. */
public record FleetFile(UserFolders folders) implements FleetState.Store {
    private static final Bytes HEADER = Bytes.utf8("starling-fleet 1\n");

    public Path path() {
        return folders.data().resolve("fleet.list");
    }

    /** Returns the place of the fleet's private key, which most members lack. */
    public Path keyPath() {
        return folders.data().resolve("fleet.key");
    }

    /** Reads the state, or throws with {@code STORAGE}. */
    public FleetState read() {
        if (!ProfileFiles.mayExist(path())) {
            return FleetState.NONE;
        }
        try (InputStream in = Files.newInputStream(path())) {
            Bytes header = Bytes.wrap(in.readNBytes(HEADER.length() + Integer.BYTES));
            Bytes state = Bytes.wrap(in.readNBytes(2 * Membership.ENCODED_BYTES_MAX));
            if (!header.equals(headerOf(state))) {
                throw new IllegalArgumentException("its header or its checksum is wrong");
            }
            return FleetState.decode(state);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot read " + path() + ": " + FileProblems.text(e), e);
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    path() + " is damaged (" + e.getMessage()
                            + "); restore it from this machine's backup, or delete it and join the fleet again",
                    e);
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
            if (!after.equals(before)) {
                Bytes state = after.encode();
                StagedFile.replace(
                        path(), Bytes.concat(headerOf(state), state).toArray(), StagedFile.Access.OWNER_ONLY);
            }
            return after;
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + path() + ": " + FileProblems.text(e), e);
        }
    }
}

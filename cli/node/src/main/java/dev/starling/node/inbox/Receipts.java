package dev.starling.node.inbox;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The ids of the transfers that a profile has saved. A sender that has missed the confirmation asks again, and must not deliver twice. */
final class Receipts {
    private final Path folder;

    Receipts(Path profileData) {
        folder = profileData.resolve("transfers").resolve("received");
    }

    boolean contains(PeerId sender, Bytes id) throws IOException {
        return FileTrees.exists(folder.resolve(sender.toString()).resolve(id.hex()));
    }

    void add(PeerId sender, Bytes id) throws IOException {
        Path ofSender = folder.resolve(sender.toString());
        RecordFolder.prepare(ofSender);
        FileSync.tree(Files.write(ofSender.resolve(id.hex()), new byte[0]));
        FileSync.folder(ofSender);
    }
}

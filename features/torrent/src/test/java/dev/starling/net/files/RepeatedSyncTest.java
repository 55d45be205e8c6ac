package dev.starling.net.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.catchException;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multihash;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.ipfs.disk.IpfsBlockFolder;
import dev.starling.internal.torrent.disk.PartialDownloadStore;
import dev.starling.internal.torrent.disk.TorrentListing;
import dev.starling.internal.torrent.metainfo.Bencode;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.transfer.disk.WorkingFiles;
import dev.starling.simulation.FailedSync;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each test lets an attempt end at its sync, drops the data as a failed sync does, and repeats the attempt in another process. */
class RepeatedSyncTest {
    private static final byte[] DATA = Bytes.utf8("the content").toArray();

    @Test
    void a_download_whose_sync_has_failed_in_an_earlier_process_survives_a_power_cut() throws IOException {
        try (FailedSync disk = new FailedSync()) {
            Path target = disk.folder().resolve("notes");
            Path part = WorkingFiles.part(target);
            Listing listing = Listing.file("notes", DATA.length, 0, 0);
            disk.run(() -> {
                WorkingFiles files = new WorkingFiles(target, listing, listing.pieceBytes());
                assertThatException().isThrownBy(() -> files.publish(part, target));
                disk.failToSync(Files.write(part, DATA));
            });
            disk.run(() -> new WorkingFiles(target, listing, listing.pieceBytes()).publish(part, target));
            disk.cutPower();
            assertThat(Files.readAllBytes(target)).isEqualTo(DATA);
        }
    }

    @Test
    void a_pin_whose_sync_has_failed_in_an_earlier_process_survives_a_power_cut() {
        try (FailedSync disk = new FailedSync()) {
            Multihash hash = Multihash.sha2_256(Bytes.wrap(Hashes.sha256(DATA)));
            Cid root = Cid.v1(Cid.RAW, hash);
            disk.run(() -> {
                IpfsBlockFolder blocks = IpfsBlockFolder.open(disk.folder());
                assertThatException().isThrownBy(() -> blocks.writePin(root, List.of(hash)));
                blocks.write(hash, ByteBuffer.wrap(DATA));
                try (Stream<Path> files = Files.walk(disk.folder().resolve("blocks"))) {
                    disk.failToSync(
                            files.filter(Files::isRegularFile).findFirst().orElseThrow());
                }
            });
            disk.run(() -> IpfsBlockFolder.open(disk.folder()).writePin(root, List.of(hash)));
            disk.cutPower();
            try (IpfsBlockFolder blocks = IpfsBlockFolder.open(disk.folder())) {
                assertThat(blocks.read(hash)).isEqualTo(ByteBuffer.wrap(DATA));
            }
        }
    }

    @Test
    void a_torrent_in_place_whose_sync_has_failed_in_an_earlier_process_survives_a_power_cut() throws IOException {
        for (int seed = 1; seed <= 64; seed++) {
            try (FailedSync disk = new FailedSync(seed)) {
                Path target = disk.folder().resolve("notes");
                disk.run(() -> {
                    Files.write(target, DATA);
                    disk.failHalfOfAllOperations();
                    catchException(() -> inPlace(target).finish());
                });
                disk.run(() -> {
                    PartialDownloadStore store = inPlace(target);
                    if (store.isUnfinished()) {
                        store.examine();
                        store.finish();
                    }
                    assertThat(store.isUnfinished()).isFalse();
                });
                disk.cutPower();
                assertThat(Files.readAllBytes(target)).isEqualTo(DATA);
            }
        }
    }

    private static PartialDownloadStore inPlace(Path target) throws NoSuchAlgorithmException {
        byte[] info = Bencode.table(Map.of(
                "name", Bencode.text("notes"),
                "length", Bencode.number(DATA.length),
                "piece length", Bencode.number(16_384),
                "pieces", Bencode.bytes(MessageDigest.getInstance("SHA-1").digest(DATA))));
        Metainfo torrent = Metainfo.ofInfo(Bytes.wrap(info), List.of());
        return new PartialDownloadStore(torrent, target, TorrentListing.of(torrent), List.of(target));
    }
}

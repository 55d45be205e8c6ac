package dev.starling.node.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.simulation.FailedSync;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class DeliveryIdSyncTest {
    private final SplittableRandom random = new SplittableRandom(1);
    private final PeerId receiver = Identity.generate(random).peerId();
    private final List<Bytes> ids = new ArrayList<>();

    private static final class Empty implements Contents {
        @Override
        public Listing listing() {
            return Listing.file("notes", 0, 0, 0);
        }

        @Override
        public void read(long position, byte[] into, int offset, int length) {}

        @Override
        public Optional<String> changed() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }

    private void claim(Path profile) {
        try (DeliveryId id = new DeliveryId(profile, receiver, new Empty(), random, Assertions::fail)) {
            ids.add(id.bytes());
        }
    }

    @Test
    void an_id_that_an_earlier_process_has_failed_to_sync_survives_a_power_cut_once_it_is_used() {
        try (FailedSync disk = new FailedSync()) {
            disk.run(() -> {
                claim(disk.folder());
                try (Stream<Path> files = Files.list(disk.folder().resolve("transfers/unconfirmed"))) {
                    Path file = files.findFirst().orElseThrow();
                    Files.delete(file);
                    disk.failToSync(
                            Files.writeString(file, "x".repeat(ids.removeFirst().length())));
                }
            });
            disk.run(() -> claim(disk.folder()));
            disk.cutPower();
            disk.run(() -> claim(disk.folder()));
            assertThat(ids).hasSize(2).containsOnly(ids.getFirst());
        }
    }
}

package dev.starling.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.Accounts;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A power cut before any disk operation of a download leaves working files that the next attempt accepts. */
@Tag("large")
class DownloadPowerCutTest {
    private static final byte[] CONTENT = {1, 2, 3};

    @Test
    void a_download_that_is_being_completed_does_not_block_the_next_attempt() {
        cutPowerAtEachOperation(DownloadPowerCutTest::download);
    }

    @Test
    void a_download_that_is_being_discarded_does_not_block_the_next_attempt() {
        cutPowerAtEachOperation(store -> {
            store.zipped("album", 100, 100).close();
            assertThat(store.hasPartialDownload()).isFalse();
        });
    }

    private static void download(DownloadFolder store) {
        try (Store.Part part = store.part(Listing.file("album", CONTENT.length, 0, 0))) {
            part.write(0, CONTENT, 0, CONTENT.length);
            part.markComplete(0);
            part.finish();
        }
    }

    private static void cutPowerAtEachOperation(Consumer<DownloadFolder> attempt) {
        for (int seed = 1; seed <= 16; seed++) {
            int operations = 0;
            while (!endsBeforePowerCut(attempt, seed, operations)) {
                operations++;
            }
        }
    }

    private static boolean endsBeforePowerCut(Consumer<DownloadFolder> attempt, int seed, int operations) {
        try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
            SimulatedHost host = world.newHost("desktop");
            host.reorderDisk();
            Path target = host.folder().resolve("album");
            DownloadFolder store = DownloadFolder.at(target);
            AtomicBoolean crashed = new AtomicBoolean();
            host.crashDuringWrite(operations, ofSeconds(1), () -> crashed.set(true));
            host.spawn("first attempt", () -> attempt.accept(store));
            world.run(ofSeconds(2));
            host.crash();
            host.spawn("later attempts", () -> {
                // A torn record is recognized only by the download that began it.
                if (!store.exists()) {
                    attempt.accept(store);
                }
                if (!store.exists()) {
                    download(store);
                }
            });
            world.run(ofSeconds(1));
            assertThat(target)
                    .as("the download with seed %d and a power cut after %d operations", seed, operations)
                    .hasBinaryContent(CONTENT);
            Accounts.checkIdle(store);
            return !crashed.get();
        }
    }
}

package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.net.files.DownloadFolder;
import dev.starling.node.jobs.FolderUnits;
import dev.starling.node.jobs.ResultFolder;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A file whose attributes cannot be read must not count as absent, because it would be deleted or overwritten. */
class FailedStatTest {
    private static final int ATTEMPTS = 200;
    private static final Duration OUTAGE = Duration.ofSeconds(1);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final SimulatedHost host = world.newHost("desktop");

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    @Test
    void a_partial_download_survives_attempts_to_resume_it_on_a_failing_disk() {
        Listing listing = Listing.file("film", 100, 0, 0);
        DownloadFolder folder = DownloadFolder.at(host.folder().resolve("film"));
        try (var part = folder.part(listing)) {
            part.write(0, new byte[100], 0, 100);
            part.has(0);
        }
        host.failDisk(0.1, OUTAGE);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            try {
                folder.part(listing).close();
            } catch (PeerException e) {
                assertThat(e.code()).isEqualTo(PeerException.Code.STORAGE);
            }
        }
        world.run(OUTAGE.multipliedBy(2));
        try (var part = folder.part(listing)) {
            assertThat(part.present().stream()).containsExactly(0);
        }
    }

    @Test
    void a_job_never_claims_a_folder_in_which_it_would_overwrite_a_file() throws IOException {
        Path in = Files.createDirectory(host.folder().resolve("in"));
        Path out = Files.createDirectory(host.folder().resolve("out"));
        Files.writeString(in.resolve("a"), "input");
        Files.writeString(out.resolve("a"), "the user's file");
        FolderUnits units = FolderUnits.of(in, out);
        host.failDisk(0.1, OUTAGE);
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            assertThatThrownBy(() -> ResultFolder.open(out, "program", units).close())
                    .isInstanceOfAny(IOException.class, PeerException.class);
        }
    }
}

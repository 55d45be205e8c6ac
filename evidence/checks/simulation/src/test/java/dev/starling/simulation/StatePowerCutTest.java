package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.starling.core.Bytes;
import dev.starling.internal.groups.GroupStore;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.net.StateFolder;
import dev.starling.peer.PeerStore;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.Accounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a state folder has stored before a power cut is there in the next run, on a disk that reorders unsynced writes. */
class StatePowerCutTest {
    private static final Bytes RECORD = Bytes.utf8("a record");

    /** The folders that the running program has opened. */
    private final List<StateFolder> opened = new ArrayList<>();

    private interface Program {
        void run(SimulatedWorld world, Path folder) throws IOException;
    }

    /** Runs the programs in order on one host, and cuts the power after each. Each must end within a second. */
    private void runWithPowerCuts(Program... programs) {
        for (int seed = 1; seed <= 8; seed++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
                SimulatedHost host = world.newHost("desktop");
                host.reorderDisk();
                List<Program> ended = new ArrayList<>();
                for (Program program : programs) {
                    host.spawn("program", () -> {
                        try {
                            program.run(world, host.folder().resolve("state"));
                            ended.add(program);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
                    world.run(ofSeconds(1));
                    Accounts.checkIdle(opened);
                    opened.clear();
                    host.crash();
                }
                assertThat(ended)
                        .as("the programs that ended with seed %d", seed)
                        .containsExactly(programs);
                Baseline.close(world);
            }
        }
    }

    private StateFolder open(Path folder) {
        opened.add(StateFolder.open(folder));
        return opened.getLast();
    }

    private void assertRecordIsStored(Path folder) {
        try (StateFolder state = open(folder)) {
            assertThat(state.store().protocolStore("notes").records()).containsExactly(RECORD);
        }
    }

    @Test
    void a_record_survives_although_an_earlier_run_did_not_sync_the_folder_of_its_store() {
        runWithPowerCuts(
                (world, folder) -> {
                    FileSync.createFolders(folder.resolve("shelves"));
                    Files.createDirectory(folder.resolve("shelves/notes"));
                    open(folder).store().protocolStore("notes").add(RECORD);
                },
                (world, folder) -> assertRecordIsStored(folder));
    }

    @Test
    void closing_returns_only_when_the_last_record_is_stored() {
        runWithPowerCuts((world, folder) -> {
            try (StateFolder state = open(folder)) {
                state.store().protocolStore("notes").add(RECORD);
            }
            assertRecordIsStored(folder);
        });
    }

    @Test
    void an_idle_store_writes_the_known_peers_without_a_request() {
        runWithPowerCuts(
                (world, folder) -> {
                    PeerStore store = open(folder).store();
                    world.sleep(ofMillis(500));
                    GroupStore.of(store).peers(List.of(), 17);
                },
                (world, folder) -> assertThat(
                                GroupStore.of(open(folder).store()).load().clock())
                        .isEqualTo(17));
    }

    @Test
    void a_synced_tree_keeps_the_content_of_its_files() {
        runWithPowerCuts(
                (world, folder) -> {
                    FileSync.createFolders(folder);
                    Files.writeString(Files.createDirectory(folder.resolve("a")).resolve("b"), "content");
                    FileSync.tree(folder);
                },
                (world, folder) ->
                        assertThat(Files.readString(folder.resolve("a/b"))).isEqualTo("content"));
    }

    @Test
    void a_disk_error_during_the_sync_of_a_folder_is_reported() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SimulatedHost host = world.newHost("desktop");
            host.failDisk(1, ofSeconds(1));
            List<Throwable> failures = new ArrayList<>();
            host.spawn("program", () -> failures.add(catchThrowable(() -> FileSync.folder(host.folder()))));
            world.run(ofSeconds(1));
            assertThat(failures).singleElement().isInstanceOf(IOException.class);
            Baseline.close(world);
        }
    }
}

package dev.starling.simulation;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.internal.programs.local.FolderUnits;
import dev.starling.internal.programs.local.ResultFolder;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.ImportProfile;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsOptions;
import dev.starling.ipfs.IpfsPath;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.StateFolder;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.TomlFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.ProtocolStore;
import dev.starling.reach.Ticket;
import dev.starling.testing.accounts.Accounts;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import dev.starling.transfer.StreamTransfer;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;

/** What a store has acknowledged is there after a later power cut, and no interrupted or failed change blocks the next one. */
final class StorageStepsTest {
    private static final byte[] CONTENT = Scenario.bytes(5_000, "content");

    private int ends;

    /** Runs a program to its end, cuts the power at once, and runs it again. */
    private void runTwice(Scenario scenario, Node.Program program) {
        scenario.node("owner", node -> {
                    program.run(node);
                    if (++ends == 1) {
                        node.crash(ofMillis(100));
                    }
                })
                .host()
                .reorderDisk();
        scenario.run(ofSeconds(2), ofMinutes(2), () -> assertThat(ends).isGreaterThan(1));
    }

    @EveryDiskStep
    void a_stored_key_never_changes(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Set<PeerId> identities = new HashSet<>();
        runTwice(
                scenario,
                node -> scenario.twiceAtMost("load", () -> {
                    try (StateFolder folder = StateFolder.open(node.folder().resolve("state/peer"), _ -> {})) {
                        identities.add(folder.identity().peerId());
                        Accounts.checkIdle(folder);
                    }
                }));
        assertThat(identities).hasSize(1);
    }

    @EveryDiskStep
    void records_their_removal_and_a_blob_are_kept_once_they_are_durable(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Bytes kept = Bytes.utf8("kept");
        Bytes removed = Bytes.wrap(Scenario.bytes(1_500, "record"));
        runTwice(scenario, node -> {
            StateFolder folder = scenario.get("open", () -> StateFolder.open(node.folder(), _ -> {}));
            PeerStore store = scenario.get("store", folder::store);
            ProtocolStore notes = store.protocolStore("notes");
            scenario.complete("add", () -> {
                notes.add(kept);
                notes.add(removed);
                notes.writeBlob(removed);
                awaitDurable(simulation, store);
            });
            scenario.complete("remove", () -> {
                notes.remove(removed);
                notes.writeBlob(kept);
                awaitDurable(simulation, store);
            });
            Accounts.checkIdle(folder, notes);
        });
        Node owner = simulation.nodes().getLast();
        owner.crash(ofDays(1));
        try (StateFolder folder = StateFolder.open(owner.folder(), _ -> {})) {
            ProtocolStore notes = folder.store().protocolStore("notes");
            assertThat(notes.records()).containsExactly(kept);
            assertThat(notes.readBlob()).isEqualTo(kept);
        }
    }

    /** The changes follow each other without a wait, so they also arrive while the store writes or repeats earlier ones. */
    @EveryDiskStep
    void the_latest_of_overlapping_changes_is_kept(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node owner = scenario.node("owner", node -> {
            StateFolder folder = scenario.get("open", () -> StateFolder.open(node.folder(), _ -> {}));
            PeerStore store = scenario.get("store", folder::store);
            ProtocolStore notes = store.protocolStore("notes");
            Journal journal = InternalProtocolStore.of(notes).journal();
            for (String text : List.of("old", "new")) {
                journal.replace(Bytes.utf8(text));
                journal.append(Bytes.utf8("after " + text));
                notes.writeBlob(Bytes.utf8(text));
                notes.remove(Bytes.utf8("old"));
                notes.add(Bytes.utf8(text));
                scenario.work();
            }
            awaitDurable(simulation, store);
            Accounts.checkIdle(folder, notes);
            ends++;
            node.crash(ofDays(1));
        });
        scenario.run(ofSeconds(2), ofMinutes(2), () -> assertThat(ends).isPositive());
        try (StateFolder folder = StateFolder.open(owner.folder(), _ -> {})) {
            ProtocolStore notes = folder.store().protocolStore("notes");
            assertThat(InternalProtocolStore.of(notes).journal().entries())
                    .containsExactly(Bytes.utf8("new"), Bytes.utf8("after new"));
            assertThat(notes.records()).containsExactly(Bytes.utf8("new"));
            assertThat(notes.readBlob()).isEqualTo(Bytes.utf8("new"));
        }
    }

    /** The store must repeat a failed write by itself. */
    private static void awaitDurable(Simulation simulation, PeerStore store) {
        Pending<Boolean> durable = simulation.world().pending();
        store.whenDurable(durable::complete);
        if (!durable.await(ofMinutes(1)).orElseThrow()) {
            simulation.world().sleep(ofSeconds(1));
            awaitDurable(simulation, store);
        }
    }

    @EveryDiskStep
    void a_download_that_is_discarded_or_completed_does_not_block_the_next_attempt(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        runTwice(scenario, node -> {
            Path target = node.folder().resolve("album");
            DownloadFolder store = DownloadFolder.at(target);
            scenario.complete("discard", () -> store.zipped("album", 100, 100).close());
            scenario.twiceAtMost("download", () -> {
                if (!Scenario.exists(target)) {
                    assertThat(scenario.completed()).doesNotContain("finish");
                    try (Store.Part part = store.part(Listing.file("album", CONTENT.length, 0, 0))) {
                        part.write(0, CONTENT, 0, CONTENT.length);
                        part.markComplete(0);
                        part.finish();
                        scenario.complete("finish", () -> {});
                    }
                }
                assertThat(Files.readAllBytes(target)).isEqualTo(CONTENT);
            });
            Accounts.checkIdle(store);
        });
    }

    @EveryDiskStep
    void an_inbox_saves_a_file_exactly_once(Simulation simulation) throws IOException {
        Scenario scenario = new Scenario(simulation);
        Listing listing = Listing.file("a", simulation.seed() % 4 < 2 ? 0 : 5_000, 0644, 1);
        Node desktop = scenario.node("desktop", node -> {
                    Inbox inbox = new Inbox(
                            simulation.world(),
                            node.folder().resolve("profile"),
                            node.folder(),
                            Inbox.UNLIMITED,
                            new InboxTest.Arrivals());
                    scenario.openAlone(node)
                            .handle(
                                    "/inbox/1",
                                    stream -> inbox.serve(stream.connection().remote(), stream));
                })
                .excludeFaults(FaultKind.CRASH);
        scenario.warmUp()
                .node("laptop", node -> {
                    Peer peer = scenario.openAlone(node);
                    scenario.complete("send", () -> {
                        try (StreamTransfer transfer = StreamTransfer.on(
                                simulation.world(), peer.open(scenario.address(desktop), "/inbox/1"))) {
                            transfer.send(new InboxTest.Listed(listing, _ -> {}), Bytes.utf8("0123456789abcdef"));
                        }
                    });
                })
                .excludeFaults(FaultKind.values());
        desktop.host().reorderDisk();
        scenario.run(
                ofSeconds(2),
                ofMinutes(1),
                () -> assertThat(scenario.completed()).isNotEmpty());
        // After a restart, the check would wait for timeouts, and the disk would meanwhile write back what is not
        // synced.
        if (!scenario.hadRestart() && !scenario.had(FaultKind.CRASH_DURING_WRITE)) {
            Baseline.checkIdle(simulation);
        }
        desktop.crash(ofSeconds(1));
        assertThat(desktop.folder().resolve("a (2)")).doesNotExist();
        assertThat(Files.readString(desktop.folder().resolve("a"))).isEqualTo("x".repeat((int) listing.bytes()));
        Baseline.checkClosed(simulation);
    }

    @EveryDiskStep
    void a_partial_download_survives_the_attempts_to_resume_it(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Listing listing = Listing.file("film", CONTENT.length, 0, 0);
        runTwice(scenario, node -> {
            DownloadFolder store = DownloadFolder.at(node.folder().resolve("film"));
            scenario.complete("begin", () -> {
                try (Store.Part part = store.part(listing)) {
                    part.write(0, CONTENT, 0, CONTENT.length);
                    part.markComplete(0);
                }
                FileSync.tree(node.folder());
            });
            scenario.twiceAtMost("resume", () -> {
                try (Store.Part part = store.part(listing)) {
                    assertThat(part.present().stream()).containsExactly(0);
                }
            });
            Accounts.checkIdle(store);
        });
    }

    @SimulationTest(everyStep = true, faults = FaultKind.DISK_ERROR)
    @Tag("large")
    @Tag("steps")
    void a_job_never_adopts_a_folder_with_the_files_of_its_user(Simulation simulation) throws IOException {
        List<FolderUnits> units = new ArrayList<>();
        Node owner = new Scenario(simulation)
                .node(
                        "owner",
                        node -> assertThatThrownBy(() -> ResultFolder.open(
                                                node.folder().resolve("out"), "program", units.getFirst())
                                        .close())
                                .isInstanceOfAny(IOException.class, PeerException.class));
        for (String name : List.of("in", "out")) {
            Files.writeString(
                    Files.createDirectory(owner.folder().resolve(name)).resolve("a"), name);
        }
        units.add(FolderUnits.of(owner.folder().resolve("in"), owner.folder().resolve("out")));
        simulation.runWithFaults(ofSeconds(1));
        Accounts.checkIdle(units);
    }

    @EveryDiskStep
    void a_removed_contact_does_not_return(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        runTwice(scenario, node -> {
            UserFolders folders = new UserFolders(
                    node.folder().resolve("config"), node.folder().resolve("data"));
            for (Node contact : simulation.nodes()) {
                scenario.complete(
                        "add " + contact,
                        () -> Contacts.add(
                                folders,
                                contact + "-pc",
                                Ticket.parse(contact.peerId().toString()),
                                /* replace= */ false));
            }
            scenario.complete("remove", () -> {
                try {
                    Contacts.remove(folders, "owner-pc");
                } catch (PeerException e) {
                    if (e.code() != PeerException.Code.NOT_FOUND) {
                        throw e;
                    }
                }
            });
            Contacts contacts = scenario.get("read", () -> Contacts.read(folders));
            assertThat(contacts.named("owner-pc")).isEmpty();
            assertThat(contacts.named("seed-pc")).isPresent();
            Accounts.checkIdle(contacts);
        });
    }

    @EveryDiskStep
    void a_pin_and_the_removal_of_another_are_kept(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        List<Cid> roots = new ArrayList<>();
        runTwice(scenario, node -> {
            BlockStore store =
                    scenario.get("open", () -> IpfsDisk.store(node.folder().resolve("ipfs"), 1 << 20));
            Ipfs ipfs = Ipfs.on(
                    scenario.openAlone(node),
                    IpfsOptions.defaults().store(store).withoutDht());
            for (byte[] content : List.of(CONTENT, new byte[100])) {
                scenario.complete(
                        "add " + content.length,
                        () -> roots.add(ipfs.add(new ByteArrayInputStream(content), ImportProfile.UNIXFS_V1_2025)));
            }
            scenario.complete("remove", () -> ipfs.remove(roots.getLast()));
            assertThat(store.pins()).containsExactly(roots.getFirst());
            assertThat(store.pinnedBytes()).isBetween((long) CONTENT.length, store.bytes());
            scenario.twiceAtMost(
                    "read",
                    () -> assertThat(ipfs.block(IpfsPath.of(roots.getFirst())).toArray())
                            .isEqualTo(CONTENT));
            // The power cut after the first run discards what a failed write has left in memory.
            Accounts.recount(store, "ipfs.BlockStore");
        });
        Baseline.checkIdle(simulation);
        Baseline.checkClosed(simulation);
    }

    @EveryDiskStep
    void a_fleet_keeps_a_removal_although_its_list_is_damaged_afterwards(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Identity key = Identity.generate(new SplittableRandom(1_000));
        PeerId stolen = simulation.seedNode().peerId();
        runTwice(scenario, node -> {
            FleetFile file = new FleetFile(new UserFolders(
                    node.folder().resolve("config"), node.folder().resolve("data")));
            FleetState both = FleetState.NONE
                    .create(key, "desktop", Ticket.parse(node.peerId().toString()))
                    .add(key, "laptop", Ticket.parse(stolen.toString()));
            scenario.complete("create", () -> file.update(_ -> both));
            scenario.complete(
                    "remove",
                    () -> file.update(
                            state -> state.merge(both.membership().orElseThrow().remove(key, node.peerId(), stolen))));
            if (ends > 0) {
                assertThat(scenario.get("read", file::read).revoked()).containsExactly(stolen);
                scenario.complete("damage", () -> Files.writeString(file.path(), "damaged"));
                scenario.twiceAtMost("repair", () -> file.repair(FleetState.NONE));
            }
            assertThat(scenario.get("read", file::read).revoked()).containsExactly(stolen);
            Accounts.checkIdle(file);
        });
    }

    @EveryDiskStep
    void a_changed_setting_is_kept_with_the_others(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        runTwice(scenario, node -> {
            Path path = node.folder().resolve("config.toml");
            for (String key : List.of("first", "second")) {
                scenario.complete(key, () -> {
                    TomlFile file = TomlFile.readOr(path, "");
                    file.set(key, "value");
                    file.write(StagedFile.Access.OWNER_ONLY);
                });
            }
            TomlFile stored = scenario.get("read", () -> TomlFile.read(path));
            assertThat(stored.settings()).hasSize(2);
            Accounts.checkIdle(stored);
        });
    }
}

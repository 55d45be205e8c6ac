package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;

import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Code;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.IncomingTransfer;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.Store;
import dev.starling.transfer.Transfers;
import dev.starling.transfer.TransitRelay;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("large")
class TransferSimulationTest {
    /** A transfer resumes in pieces of 1 MiB. */
    private final SampleFolder folder = new SampleFolder(3, 450_000);

    private Code code;
    private boolean delivered;
    private boolean killsHalfway;

    @SimulationTest(seeds = 2)
    void a_folder_arrives_intact_within_five_minutes_after_the_faults(Simulation simulation) throws IOException {
        download(simulation);
        Baseline.check(simulation);
    }

    @SimulationTest(
            requireSometimes = true,
            seeds = 2,
            faults = {
                FaultKind.CRASH,
                FaultKind.CRASH_DURING_WRITE,
                FaultKind.KILL,
                FaultKind.DISK_FULL,
                FaultKind.DISK_ERROR
            })
    void downloads_survive_crashes_and_disk_faults(Simulation simulation) throws IOException {
        simulation.seedNode().excludeFaults(FaultKind.values());
        killsHalfway = simulation.seed() % 2 == 1;
        download(simulation);
        SampleFolder.cutPower(simulation);
        Baseline.check(simulation);
    }

    private void download(Simulation simulation) throws IOException {
        simulation.world().bandwidth(800_000, 64 << 10);
        Node receiver = simulation.node("receiver", node -> receive(simulation, node));
        folder.writeTo(simulation.node("sender", node -> send(simulation, node, receiver)));
        folder.watch(simulation, receiver);
        simulation.runWithFaults(ofSeconds(40));
        simulation.eventually("the folder arrives", ofMinutes(5), () -> SampleFolder.isOn(receiver));
        simulation.sometimes("the sender learns of the delivery", () -> delivered);
        awaitVanishedRelayClients(simulation);
    }

    /**
     * The transit relay cannot notice that a waiting client has lost its address or its power, so it holds the connection for 15 minutes. All
     * other accounts must be right before that.
     */
    private static void awaitVanishedRelayClients(Simulation simulation) {
        Baseline.checkIdle(simulation, List.of("internal.transfer.wormhole.transit.RelayDesk"));
        TransitRelay relay = simulation.seedServices().transit().orElseThrow();
        for (int minute = 0; minute < 15 && relay.counters().getOrDefault("connections", 0L) > 0; minute++) {
            simulation.world().run(ofMinutes(1));
        }
    }

    /** Sends the folder again after each failure, as a user would. */
    private void send(Simulation simulation, Node node, Node receiver) {
        Variety variety = new Variety(simulation);
        int words = variety.between("words of the code", 2, 4);
        boolean direct = variety.chooses("direct connections to the sender");
        Transfers transfers = Transfers.on(variety.openPeer(node));
        while (!SampleFolder.isOn(receiver)) {
            try (OutgoingTransfer transfer = transfers.sendFiles(
                    LocalContents.of(SampleFolder.on(node)),
                    options -> simulation
                            .seedServices()
                            .configureTransfer(options.codeWords(words)
                                    .acceptDirectConnections(direct)
                                    .onStatus(node::log)))) {
                code = transfer.code();
                node.log("the code is " + code);
                transfer.await();
                folder.acknowledge(receiver);
                delivered = true;
            } catch (PeerException e) {
                node.log("sending failed with " + e.code() + ": " + e.getMessage());
            }
            simulation.world().sleep(ofSeconds(2));
        }
    }

    /** Random schedules seldom hit the short time between the first piece and the end. */
    private void killAfterFirstPiece(Simulation simulation, Node node, IncomingTransfer transfer) {
        simulation.world().spawn("kill", () -> {
            while (killsHalfway && !simulation.isHealed()) {
                if (transfer.progress().done() > 0) {
                    killsHalfway = false;
                    node.kill(ofSeconds(1));
                }
                simulation.world().sleep(ofSeconds(1));
            }
        });
    }

    /** Tries the sender's latest code until the folder is there. */
    private void receive(Simulation simulation, Node node) {
        Variety variety = new Variety(simulation);
        boolean direct = variety.chooses("direct connections to the receiver");
        Transfers transfers = Transfers.on(variety.openPeer(node));
        Operations operations = new Operations(simulation, node);
        while (!SampleFolder.isOn(node)) {
            operations.pause(ofSeconds(1));
            if (code == null) {
                continue;
            }
            try (IncomingTransfer transfer = transfers.receive(
                    code,
                    options -> simulation
                            .seedServices()
                            .configureTransfer(
                                    options.acceptDirectConnections(direct).onStatus(node::log)))) {
                killAfterFirstPiece(simulation, node, transfer);
                Store store = DownloadFolder.at(SampleFolder.on(node));
                Duration limit = simulation.isHealed()
                        ? ofMinutes(2)
                        : ofSeconds(node.random().nextInt(5, 120));
                operations
                        .attempt("awaitOffer", ofSeconds(20), transfer::awaitOffer)
                        .flatMap(offer ->
                                operations.attempt("accept", limit, timeout -> transfer.accept(store, timeout)))
                        .ifPresent(saved -> folder.acknowledge(node));
                simulation.sometimes(
                        "a download resumes after a restart",
                        node.starts() > 1 && transfer.progress().resumed() > 0);
            }
        }
    }
}

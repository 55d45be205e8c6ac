package commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.encoding.PeerId;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks that all parties agree on each transfer, and that no money appears or disappears. */
class TwoPhaseCommitTest {
    private final List<PeerId> bankIds = new ArrayList<>();
    private final Map<String, Bank> banks = new TreeMap<>();
    private final Map<Long, Outcome> outcomes = new TreeMap<>();
    private boolean finished;

    @SimulationTest(seeds = 3)
    void each_transfer_happens_at_both_banks_or_at_neither(Simulation simulation) {
        PeerId coordinator = simulation.node("coordinator", node -> coordinate(simulation, node)).peerId();
        for (String name : List.of("a", "b")) {
            bankIds.add(simulation.node(name, node -> serve(simulation, node, coordinator)).peerId());
        }
        simulation.runWithFaults(Duration.ofMinutes(1));
        simulation.eventually("a transfer commits", Duration.ofMinutes(5), () -> finished);
        simulation.eventually("no transfer is in doubt", Duration.ofMinutes(5), () ->
                banks.values().stream().allMatch(bank -> bank.inDoubt().isEmpty()));

        banks.forEach((name, bank) -> outcomes.forEach((id, outcome) -> assertEquals(
                outcome == Outcome.COMMITTED, bank.hasCommitted(id), name + " has committed transfer " + id)));
        long total = banks.values().stream().mapToLong(Bank::balance).sum();
        assertEquals(2 * Bank.OPENING_BALANCE, total, "the sum of the balances");
    }

    private void coordinate(Simulation simulation, Node node) {
        try {
            Coordinator coordinator = new Coordinator(node.openPeer(), node.folder(), cause -> halt(node, cause));
            coordinator.start(bankIds);
            while (!finished) {
                boolean healed = simulation.isHealed();
                int amount = node.random().nextInt(-30, 31);
                Coordinator.Receipt receipt = coordinator.transfer(bankIds.get(0), bankIds.get(1), amount);
                node.log("transfer " + receipt.id() + " of " + amount + " is " + receipt.outcome());
                assertAgreement(node, receipt.id(), receipt.outcome());
                finished = healed && receipt.outcome() == Outcome.COMMITTED;
                simulation.world().sleep(Duration.ofMillis(500));
            }
        } catch (IOException e) {
            halt(node, e);
        }
    }

    private void serve(Simulation simulation, Node node, PeerId coordinator) {
        Bank.Observer observer = (id, outcome, balance) -> {
            assertAgreement(node, id, outcome);
            assertTrue(balance >= 0, "transfer " + id + " has overdrawn " + node);
        };
        try {
            Bank bank = new Bank(simulation.world(), node.folder(), observer, cause -> halt(node, cause));
            banks.put(node.name(), bank);
            bank.start(node.openPeer(), coordinator);
        } catch (IOException e) {
            halt(node, e);
        }
    }

    private void assertAgreement(Node node, long id, Outcome outcome) {
        outcomes.putIfAbsent(id, outcome);
        assertEquals(outcomes.get(id), outcome, "the outcome of transfer " + id + " at " + node);
    }

    private static void halt(Node node, IOException cause) {
        node.log("halts: " + cause.getMessage());
        node.kill(Duration.ofSeconds(1));
    }
}

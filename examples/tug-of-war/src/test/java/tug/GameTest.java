package tug;

import static dev.starling.junit.FaultKind.CRASH;
import static dev.starling.junit.FaultKind.CRASH_DURING_WRITE;
import static dev.starling.junit.FaultKind.KILL;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.util.ArrayList;
import java.util.List;

class GameTest {
    private final List<Game> games = new ArrayList<>();

    /** Both players are behind random NATs, and suffer loss, outages and new addresses. The game keeps its score in memory only. */
    @SimulationTest(
            seeds = 10,
            excludedFaults = {CRASH, CRASH_DURING_WRITE, KILL})
    void both_players_agree_on_the_winner(Simulation simulation) {
        Node host = simulation.node("host", node -> play(simulation, node, Game.host(node.openPeer())));
        simulation.node("guest", node -> play(simulation, node, Game.join(node.openPeer(), host.peerId())));

        simulation.runWithFaults(ofSeconds(20));
        simulation.eventually("the game is over", ofMinutes(10), () -> games.stream().allMatch(Game::isOver));
        assertEquals(-games.get(0).lead(), games.get(1).lead());
    }

    private void play(Simulation simulation, Node node, Game game) {
        games.add(game);
        while (true) {
            if (node.random().nextInt(10) == 0) {
                game.pull();
            }
            game.tick();
            simulation.world().sleep(Game.TICK);
        }
    }
}

package dev.starling.testbed;

import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.live.Overview;
import dev.starling.testbed.live.PeersNetwork;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Setup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A started run in the simulator, which the test's thread drives. */
public final class SimulatedRun implements AutoCloseable, Run.Listener {
    private final SimulatedWorld world;
    private final Run run;
    private final List<Run.Event> events = new ArrayList<>();

    private SimulatedRun(Scenario scenario) {
        Setup setup = scenario.setup().inSimulator();
        world = setup.simulatedWorld();
        run = new Run(scenario.withSetup(setup), world, new ObservationLog(200_000), List.of(), this);
    }

    /** Starts a scenario, of which no step has begun. */
    public static SimulatedRun start(Scenario scenario) {
        SimulatedRun started = new SimulatedRun(scenario);
        started.run.start();
        return started;
    }

    /** Starts a network that is watched, and that runs at maximum speed without a script. */
    public static SimulatedRun of(Protocol protocol, int peers, long seed) {
        Setup setup = new Setup(protocol, peers, seed, /* simulated= */ true);
        SimulatedRun started = start(
                new Scenario("", "", setup, Scenario.Mode.REPLAY, List.of(), Scenario.Goal.at(Scenario.Cue.AT_ONCE)));
        started.run.watch();
        started.await(started.run.setSpeed("max"));
        return started;
    }

    /** Plays a scenario to its end. */
    public static SimulatedRun play(Scenario scenario) {
        SimulatedRun played = start(scenario);
        played.run.skipAll();
        return played;
    }

    @Override
    public void emitted(Run.Event event) {
        events.add(event);
    }

    public Run run() {
        return run;
    }

    public SimulatedWorld world() {
        return world;
    }

    public PeersNetwork peers() {
        return (PeersNetwork) run.network();
    }

    public Overview overview() {
        return peers().overview();
    }

    public List<Observation> observations() {
        return run.log().since(0, Integer.MAX_VALUE).observations();
    }

    public List<Run.Event> events() {
        return events;
    }

    public List<Run.Event.StepEnded> steps() {
        return events.stream()
                .filter(Run.Event.StepEnded.class::isInstance)
                .map(Run.Event.StepEnded.class::cast)
                .toList();
    }

    public Answer obey(String line) {
        return await(run.now(line));
    }

    public Answer await(CompletableFuture<Answer> answer) {
        run.drive(answer::isDone);
        return answer.join();
    }

    public void idle(Duration time) {
        Duration end = world.elapsed().plus(time);
        run.drive(() -> world.elapsed().compareTo(end) >= 0);
    }

    /** Runs this many turns of the driving loop. */
    public void turn(int times) {
        int[] turns = new int[1];
        run.drive(() -> turns[0]++ >= times);
    }

    @Override
    public void close() {
        run.close();
        world.close();
    }
}

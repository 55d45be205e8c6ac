package dev.starling.browser;

import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.Overview;
import dev.starling.testbed.live.PeersNetwork;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Setup;
import dev.starling.testbed.web.PageServer;
import dev.starling.testbed.web.Runs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A testbed with its page, on a thread of its own, which starts the runs that the page requests. */
final class Testbed implements AutoCloseable, Run.Listener {
    private final Runs runs;
    private final PageServer page;
    private final CompletableFuture<Boolean> ready = new CompletableFuture<>();
    private final Thread thread;
    private volatile Run run;
    private volatile boolean ended;

    private Testbed(Scenario first, int observations) {
        runs = new Runs(first);
        try {
            page = PageServer.open(0, runs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        thread = Thread.ofPlatform()
                .name("testbed")
                .uncaughtExceptionHandler((_, failure) -> ready.completeExceptionally(failure))
                .unstarted(() -> {
                    for (Optional<Scenario> next = Optional.of(first); next.isPresent() && !ended; next = runs.next()) {
                        drive(next.get(), observations);
                    }
                });
    }

    /** Starts SRP peers in the simulator, which have pinged and published. */
    static Testbed simulated(int peers, String topology, long seed) {
        return of(setup(/* simulated= */ true, seed, peers, topology, MainJob.Transport.UDP));
    }

    static Setup setup(boolean simulated, long seed, int peers, String topology, MainJob.Transport transport) {
        return new Setup(PeersProtocol.forTest(transport, Topology.parse(topology), peers), peers, seed, simulated);
    }

    static Testbed of(Setup setup) {
        return of(setup, 200_000);
    }

    static Testbed of(Setup setup, int observations) {
        List<Scenario.Step> opening = setup.protocol().kind() == Protocol.Kind.PEERS
                ? List.of(
                        new Scenario.Step(Scenario.Cue.AT_ONCE, "ping"),
                        new Scenario.Step(Scenario.Cue.AT_ONCE, "publish 0 hello from peer 0"))
                : List.of();
        Testbed testbed = new Testbed(
                new Scenario("", "", setup, Scenario.Mode.SCRIPT, opening, Scenario.Goal.at(Scenario.Cue.AT_ONCE)),
                observations);
        testbed.thread.start();
        testbed.ready.join();
        return testbed;
    }

    private void drive(Scenario scenario, int observations) {
        Setup setup = scenario.setup();
        try (World world = setup.simulated() ? setup.simulatedWorld() : RealWorld.open();
                Run started = new Run(scenario, world, new ObservationLog(observations), List.of(), this)) {
            runs.starting(started);
            if (started.start()) {
                started.watch();
                run = started;
                runs.show();
                if (scenario.name().isEmpty() && scenario.mode() != Scenario.Mode.REPLAY) {
                    started.skipAll();
                }
                ready.complete(true);
                started.drive(() -> false);
            }
        }
    }

    @Override
    public boolean wantsEnd() {
        return ended || runs.wantsNext();
    }

    PageServer page() {
        return page;
    }

    /** Returns the latest run that has started. */
    Run live() {
        return run;
    }

    PeersNetwork peers() {
        return (PeersNetwork) run.network();
    }

    /** Returns an overview that is built now. */
    Overview fresh() {
        Run current = run;
        return current.ask(() -> {
                    current.watch();
                    return ((PeersNetwork) current.network()).overview();
                })
                .join();
    }

    @Override
    public void close() {
        ended = true;
        try {
            thread.join(20_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        page.close();
    }
}

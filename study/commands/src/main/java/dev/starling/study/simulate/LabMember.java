package dev.starling.study.simulate;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.core.Endpoint;
import dev.starling.lab.cluster.ClusterMember;
import dev.starling.lab.cluster.Lender;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Laboratory;
import dev.starling.lab.experiment.Sweep;
import dev.starling.lab.simulations.Simulations;
import java.util.List;

/** {@code starling lab member}, which executes runs for other machines. */
final class LabMember {
    private LabMember() {}

    /** Runs the cluster member until it is stopped. */
    static void run(Shell shell, Console console, Endpoint listen, List<Endpoint> others, int threads) {
        StopSignal stop = shell.handleSignals();
        Lender service = new Lender(BuildInfo.load().name(), threads, LabMember::experiment);
        try (ClusterMember member = ClusterMember.start(listen, others, service)) {
            String address = member.address();
            console.result(
                    () -> new ListeningEvent(address, threads, member.members()),
                    () -> "offering " + threads + (threads == 1 ? " thread" : " threads") + " at " + address
                            + (others.isEmpty() ? "" : ", one of " + member.members() + " members")
                            + "\nelsewhere: starling lab run all --cluster " + address);
            if (!listen.ip().isLoopback()) {
                console.note("any machine that can reach " + address
                        + " can use this one without a password; allow only machines that you trust");
            }
            stop.await();
        } catch (NoClassDefFoundError e) {
            throw WorkerPool.withoutHazelcast(e);
        }
    }

    /** Recreates an experiment from the words of its {@link Sweep}. */
    private static Experiment experiment(List<String> words) {
        return words.getFirst().equals(SimulateCommand.NAME)
                ? Simulations.parse(words.subList(1, words.size()))
                : Laboratory.experiment(words);
    }

    record ListeningEvent(String address, int threads, int members) implements JsonEvent {}
}

package dev.starling.study.simulate;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Endpoint;
import dev.starling.lab.cluster.Cluster;
import dev.starling.lab.experiment.Crew;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The workers that execute a command's runs: local threads and, with {@code --cluster}, those of other machines.
 * Hazelcast is loaded only for a cluster.
 */
final class WorkerPool implements AutoCloseable {
    private final Crew crew;
    private final @Nullable AutoCloseable cluster;

    private WorkerPool(Crew crew, @Nullable AutoCloseable cluster) {
        this.crew = crew;
        this.cluster = cluster;
    }

    /**
     * Starts the threads and joins the cluster.
     *
     * @param addresses the members' addresses, or empty for this machine only
     * @throws CommandFailed if no member responds or one has a different version
     */
    static WorkerPool of(Shell shell, Console console, Progress progress, int threads, List<ClusterAddress> addresses) {
        Crew crew = new Crew(threads);
        if (addresses.isEmpty()) {
            return new WorkerPool(crew, null);
        }
        List<Endpoint> endpoints = addresses.stream()
                .map(address -> address.endpoint(shell.worlds()))
                .toList();
        progress.at("joining the cluster", 0, 1);
        try {
            Cluster cluster = Cluster.join(endpoints, BuildInfo.load().name(), crew, console::note);
            console.note(sentence(cluster));
            return new WorkerPool(crew, cluster);
        } catch (Crew.Refused e) {
            crew.close();
            throw new CommandFailed(String.valueOf(e.getMessage()));
        } catch (NoClassDefFoundError e) {
            throw withoutHazelcast(e);
        }
    }

    private static String sentence(Cluster cluster) {
        int members = cluster.members();
        int threads = cluster.threads();
        return members
                + (members == 1 ? " member offers " : " members offer ")
                + threads
                + (threads == 1 ? " thread" : " threads");
    }

    /** Returns the error for a package from which the Hazelcast jar was removed. */
    static CommandFailed withoutHazelcast(NoClassDefFoundError e) {
        if (WorkerPool.class.getClassLoader().getResource("com/hazelcast/core/Hazelcast.class") != null) {
            throw e;
        }
        return new CommandFailed(
                "--cluster needs the Hazelcast library, but its jar is missing from the folder lib of this installation; reinstall Starling");
    }

    Crew crew() {
        return crew;
    }

    @Override
    public void close() {
        crew.close();
        if (cluster instanceof Cluster joined) {
            joined.close();
        }
    }
}

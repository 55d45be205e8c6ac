package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.libp2p.liveness.LivenessInput.Routes;
import dev.starling.testing.TestEnv;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;

/** Drives a machine in virtual time. Searches fail at once, and the test decides what each connection receives. */
final class ScriptedPeer {
    final class Path {
        final long id = ++lastId;
        Verdict verdict = Verdict.LIVE;
        boolean responds = true;
        boolean heartbeats;
        boolean limited;
        boolean addressGone;
        boolean superseded;
        Medium medium = Medium.TCP;
        private long receiveCount;
        private long receivedBytes;

        void receive(int bytes) {
            receiveCount++;
            receivedBytes += bytes;
        }

        void suspect(boolean roundTrip) {
            give(new LivenessInput.Suspect(id, roundTrip));
        }

        private LivenessInput.Path describe() {
            return new LivenessInput.Path(
                    id,
                    medium,
                    true,
                    true,
                    true,
                    limited,
                    heartbeats,
                    receiveCount,
                    receivedBytes,
                    true,
                    250 * MS,
                    addressGone);
        }
    }

    private record Timed(long ms, LivenessOutput output) {}

    final List<Path> paths = new ArrayList<>();
    Set<Need> needs = Set.of();
    Routes routes = new Routes(0, false, false, false);
    boolean urgent;
    boolean mayReplace = true;
    int absentContacts;
    int remoteConnections = LivenessInput.Probed.UNKNOWN;
    boolean remoteLostOne;

    private final LivenessMachine machine = new LivenessMachine(() -> mayReplace, () -> true);
    private final List<Timed> outputs = new ArrayList<>();
    private final Deque<LivenessInput> inputs = new ArrayDeque<>();
    private final Random random;
    private long lastId;
    private long nowNs;
    private long clearedNs;

    ScriptedPeer(long seed) {
        random = new Random(seed);
    }

    Path connect() {
        paths.add(new Path());
        run(0);
        return paths.getLast();
    }

    void give(LivenessInput input) {
        inputs.add(input);
        run(0);
    }

    void run(long ms) {
        long endNs = nowNs + ms * MS;
        do {
            step();
            nowNs = inputs.isEmpty() ? machine.deadlineNs() : nowNs;
        } while (nowNs <= endNs);
        nowNs = endNs;
    }

    private void step() {
        TestEnv<LivenessOutput> env = new TestEnv<>(nowNs, this::perform, random);
        machine.handle(
                new LivenessInput.Snapshot(
                        paths.stream().map(Path::describe).toList(), needs, urgent, routes, absentContacts),
                env);
        if (!inputs.isEmpty()) {
            machine.handle(inputs.remove(), env);
        }
        assertThat(machine.deadlineNs()).isGreaterThan(nowNs);
    }

    private void perform(LivenessOutput output) {
        outputs.add(new Timed((nowNs - clearedNs) / MS, output));
        if (output instanceof LivenessOutput.Search) {
            inputs.add(new LivenessInput.SearchEnded());
        }
        for (Path path : paths) {
            if (output instanceof LivenessOutput.Judged judged && judged.path() == path.id) {
                path.verdict = judged.verdict();
            } else if (output instanceof LivenessOutput.Superseded superseded && superseded.path() == path.id) {
                path.superseded = true;
            } else if (output.equals(new LivenessOutput.Restored(path.id))) {
                path.superseded = false;
            } else if (output.equals(new LivenessOutput.Probe(path.id)) && path.responds) {
                inputs.add(new LivenessInput.Probed(path.id, true, remoteConnections, remoteLostOne));
            }
        }
    }

    /** Forgets the outputs, and counts their times from now. */
    void clear() {
        outputs.clear();
        clearedNs = nowNs;
    }

    List<Long> timesMs(Class<? extends LivenessOutput> kind) {
        return timesMs(kind::isInstance);
    }

    List<Long> timesMs(Predicate<LivenessOutput> which) {
        return outputs.stream()
                .filter(one -> which.test(one.output()))
                .map(Timed::ms)
                .toList();
    }
}

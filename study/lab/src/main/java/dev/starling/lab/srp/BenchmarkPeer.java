package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.internal.srp.SrpType;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A benchmark peer on real loopback sockets. It can send datagrams at a fixed rate, and count PUBLISH datagrams instead
 * of processing them.
 */
final class BenchmarkPeer implements Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>>, AutoCloseable {
    private static final int TYPE_AT = 4;
    private static final long PACE_NS = 1_000_000;
    private static final int BURST_MAX = 256;
    private static final Duration WAIT = Duration.ofSeconds(20);

    final SrpMachine machine;
    private final World world;
    private final boolean counting;
    private final Pending<Boolean> ready;
    private final DatagramRun<SrpCommand> run;

    // The following fields belong to the event loop.
    long counted;
    long offered;
    private byte @Nullable [] first;
    private Iterator<byte[]> load = Collections.emptyIterator();
    private Endpoint target;
    private double perNs;
    private double due;
    private long sentNs;
    private boolean loadIsNew;

    /**
     * Starts the peer.
     *
     * @param counting whether PUBLISH datagrams are only counted
     */
    BenchmarkPeer(World world, SrpConfig config, boolean indexed, boolean counting) {
        this.world = world;
        this.counting = counting;
        machine = new SrpMachine(new SrpMachine.Setup(world.newIdentity(), SrpPacket.UNSET, indexed), config);
        Pending<Boolean> reachable = world.pending();
        ready = reachable;
        Endpoint any = new Endpoint(IpAddress.LOOPBACK, 0);
        target = any;
        run = world.newDatagramDriver()
                .open(new DatagramJob<>(
                                "bench",
                                this,
                                List.of(any, any),
                                SrpPacket.DATAGRAM_MAX,
                                event -> {
                                    if (event instanceof SrpEvent.Ready) {
                                        reachable.complete(true);
                                    }
                                },
                                cause -> reachable.fail(new PeerException(PeerException.Code.CLOSED, cause.toString())))
                        .lowPriority(SrpMachine::hasLowPriority));
        run.begin();
    }

    Endpoint local() {
        return run.local(SrpMachine.MAIN);
    }

    void command(SrpCommand command) {
        run.command(command);
    }

    void awaitReady(Endpoint by) {
        if (ready.await(WAIT).isEmpty()) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT,
                    "no peer of the Stream Relay Protocol answers at " + by + "; start a seed there first");
        }
    }

    /** Evaluates a query on the event loop and waits for the result. */
    <T> T queryOnLoop(Supplier<T> question) {
        Pending<T> answer = world.pending();
        run.onLoop(() -> answer.complete(question.get()));
        return answer.await(WAIT)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.TIMEOUT,
                        "a peer of the benchmark does not answer; run it again on an idle machine"));
    }

    long count(String counter) {
        return queryOnLoop(() -> machine.counters().getOrDefault(counter, 0L));
    }

    /** Starts sending these datagrams at the given rate, as far as this machine can sustain it. */
    void offer(Iterator<byte[]> datagrams, Endpoint to, int perSecond) {
        run.onLoop(() -> {
            load = datagrams;
            loadIsNew = true;
            target = to;
            perNs = perSecond / (double) SECOND;
        });
        // Any input makes the driver read the deadline again.
        command(new SrpCommand.Moved());
    }

    @Override
    public void handle(DatagramInput<SrpCommand> input, Env<? super DatagramOutput<SrpEvent>> env) {
        if (counting
                && input instanceof DatagramInput.Received<SrpCommand> received
                && received.data().length > TYPE_AT
                && received.data()[TYPE_AT] == SrpType.PUBLISH.code()) {
            counted++;
            // The machine must report the received count to the sender, so pass it each packet as a cheap duplicate of
            // the first.
            first = first == null ? received.data() : first;
            machine.handle(new DatagramInput.Received<>(received.socket(), received.from(), first), env);
            return;
        }
        machine.handle(input, env);
        // The idle time before a load earns no burst, which would overflow the receiver's socket buffer.
        due = loadIsNew ? 0 : Math.min(BURST_MAX, due + (env.nowNs() - sentNs) * perNs);
        loadIsNew = false;
        sentNs = env.nowNs();
        for (; due >= 1 && load.hasNext(); due--) {
            env.out(new DatagramOutput.Send<>(SrpMachine.MAIN, target, load.next()));
            offered++;
        }
        due = load.hasNext() ? due : 0;
    }

    @Override
    public long deadlineNs() {
        return Math.min(machine.deadlineNs(), load.hasNext() ? sentNs + PACE_NS : Env.NEVER);
    }

    @Override
    public void close() {
        run.close();
    }
}

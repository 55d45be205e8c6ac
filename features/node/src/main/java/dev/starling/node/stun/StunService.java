package dev.starling.node.stun;

import dev.starling.admission.Refusal;
import dev.starling.admission.ServicePolicy;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.node.monitoring.LoopQuery;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.peer.link.DatagramJob;
import dev.starling.peer.link.DatagramRun;
import dev.starling.stun.StunServerMachine;
import dev.starling.turn.TurnLimits;
import dev.starling.turn.TurnServerMachine;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A seed's running STUN server, which may also be a TURN server. It ends with its world. */
public final class StunService {
    private static final int DATAGRAM_BYTES_MAX = 2048;

    private final DatagramRun<Void> run;
    private final List<Endpoint> bound;
    private final Optional<TurnServerMachine> turn;
    private final Supplier<SortedMap<String, Long>> counters;

    /** Starts the server. If it ends unexpectedly later, {@code failed} receives the error. */
    public StunService(
            World world,
            Consumer<PeerException> failed,
            List<Endpoint> sockets,
            Optional<TurnServerMachine> turn,
            Consumer<Refusal> refusals) {
        this.turn = turn;
        if (turn.isPresent()) {
            counters = turn.get()::counters;
            run = start(world, failed, sockets, new TurnDriver(turn.get(), refusals));
        } else {
            StunServerMachine stun = new StunServerMachine(StunServerMachine.Config.DEFAULT);
            counters = stun::counters;
            run = start(world, failed, sockets, stun);
        }
        bound = IntStream.range(0, sockets.size()).mapToObj(run::local).toList();
    }

    private static DatagramRun<Void> start(
            World world,
            Consumer<PeerException> failed,
            List<Endpoint> sockets,
            Machine<DatagramInput<Void>, DatagramOutput<Void>> server) {
        Consumer<Throwable> broken = cause -> failed.accept(new PeerException(
                PeerException.Code.CLOSED,
                "the STUN server terminated unexpectedly (" + cause
                        + "), which is a bug in Starling; please restart the seed and report it"));
        try {
            DatagramRun<Void> run = world.newDatagramDriver()
                    .open(new DatagramJob<>("stun", server, sockets, DATAGRAM_BYTES_MAX, nothing -> {}, broken));
            run.begin();
            return run;
        } catch (PeerException e) {
            throw new PeerException(
                    PeerException.Code.CANNOT_BIND,
                    "cannot start the STUN server on " + sockets + ": " + e.getMessage()
                            + "; choose other ports with --stun-listen HOST:PORT");
        }
    }

    /** Reports the refusals of the state machine, which must not log. */
    private record TurnDriver(TurnServerMachine machine, Consumer<Refusal> refusals)
            implements Machine<DatagramInput<Void>, DatagramOutput<Void>> {
        @Override
        public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Void>> env) {
            machine.handle(input, env);
            machine.takeRefusals().forEach(refusals);
        }

        @Override
        public long deadlineNs() {
            return machine.deadlineNs();
        }
    }

    public List<Endpoint> bound() {
        return bound;
    }

    public boolean hasTurn() {
        return turn.isPresent();
    }

    public void configure(TurnLimits limits, ServicePolicy policy) {
        turn.ifPresent(machine -> run.onLoop(() -> machine.configure(limits, policy)));
    }

    public LoopQuery<SortedMap<String, Long>> counters() {
        return LoopQuery.on(run::onLoop, counters);
    }
}

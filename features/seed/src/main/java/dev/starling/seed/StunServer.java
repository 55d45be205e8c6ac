package dev.starling.seed;

import dev.starling.config.Refusal;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.nat.stun.StunServerMachine;
import dev.starling.internal.nat.turn.TurnServerMachine;
import dev.starling.internal.nat.turn.TurnUsers;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A seed's running STUN server, which may also be a TURN server. This class is thread-safe, and its methods do not block. */
public final class StunServer {
    private static final int DATAGRAM_BYTES_MAX = 2048;

    private final DatagramRun<Void> run;
    private final List<Endpoint> bound;
    private final Optional<TurnServerMachine> turn;
    private final Supplier<SortedMap<String, Long>> counters;
    private volatile TurnLimits turnLimits;

    StunServer(
            DatagramDriver datagrams,
            List<Endpoint> sockets,
            boolean hasIpv6,
            Optional<TurnServerMachine> turn,
            SeedOptions options,
            Consumer<Limit> reached) {
        this.turn = turn;
        turnLimits = options.turnLimits;
        Machine<DatagramInput<Void>, DatagramOutput<Void>> server;
        if (turn.isPresent()) {
            counters = turn.get()::counters;
            server = new TurnDriver(
                    turn.get(),
                    options.refusals.andThen(refusal -> limitBehind(refusal).ifPresent(reached)));
        } else {
            StunServerMachine stun = new StunServerMachine(StunServerMachine.Config.DEFAULT);
            counters = stun::counters;
            server = stun;
        }
        Consumer<Throwable> broken = cause -> options.failures.accept(new PeerException(
                PeerException.Code.CLOSED,
                "the STUN server terminated unexpectedly (" + cause
                        + "), which is a bug in Starling; please restart the seed and report it"));
        run = open(
                sockets,
                hasIpv6,
                local -> datagrams.open(
                        new DatagramJob<>("stun", server, local, DATAGRAM_BYTES_MAX, nothing -> {}, broken)
                                .asServer()));
        run.begin();
        bound = IntStream.range(0, sockets.size())
                .mapToObj(run::local)
                .map(local -> local.ip().isWildcard()
                        ? new Endpoint(sockets.getFirst().ip(), local.port())
                        : local)
                .toList();
    }

    /** Opens sockets at {@code 0.0.0.0} for both families if that is possible. */
    private static DatagramRun<Void> open(
            List<Endpoint> sockets, boolean hasIpv6, Function<List<Endpoint>, DatagramRun<Void>> bind) {
        if (hasIpv6 && sockets.stream().allMatch(socket -> socket.ip().equals(IpAddress.ANY))) {
            try {
                return bind.apply(sockets.stream()
                        .map(socket -> new Endpoint(DualStack.ANY_IPV6, socket.port()))
                        .toList());
            } catch (PeerException taken) {
                // The port may still be free for IPv4.
            }
        }
        return bind.apply(sockets);
    }

    private Optional<Limit> limitBehind(Refusal refusal) {
        if (refusal.request().equals("socket")) {
            return Optional.of(new Limit(
                    "turn-sockets",
                    "refused a TURN allocation",
                    "the number of sockets that the system allows",
                    "raise the limit of open files, or widen the range of ephemeral ports"));
        }
        boolean evicted = refusal.request().equals("eviction");
        if (!evicted && !refusal.request().equals("allocation")) {
            return Optional.empty();
        }
        return switch (refusal.reason()) {
            case Refusal.FULL ->
                Optional.of(new Limit(
                        "turn-allocations",
                        evicted ? "ended a TURN allocation for a new one" : "refused a TURN allocation",
                        turnLimits.allocations() + " allocations",
                        SettingHint.TURN_ALLOCATIONS.after("raise the limit")));
            case Refusal.QUOTA ->
                Optional.of(new Limit(
                        "turn-allocations-of-user",
                        "refused a TURN allocation",
                        turnLimits.allocationsPerUser() + " allocations of one user at one IP address",
                        SettingHint.TURN_ALLOCATIONS_OF_USER.after("raise the limit")));
            default -> Optional.empty();
        };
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

    /** Returns the local endpoints of the server's two or four sockets. */
    public List<Endpoint> boundEndpoints() {
        return bound;
    }

    /** Replaces the limits and the allow-list of the TURN server, if it runs. */
    public void configure(TurnLimits limits, ServicePolicy policy) {
        turnLimits = limits;
        turn.ifPresent(machine -> run.onLoop(() -> machine.configure(limits, policy)));
    }

    void replaceUsers(TurnUsers users) {
        turn.ifPresent(machine -> run.onLoop(() -> machine.replaceUsers(users)));
    }

    /** Passes the server's counters to a callback, which runs on the server's event loop and must not block. */
    public void readCounters(Consumer<? super SortedMap<String, Long>> callback) {
        run.onLoop(() -> callback.accept(counters.get()));
    }
}

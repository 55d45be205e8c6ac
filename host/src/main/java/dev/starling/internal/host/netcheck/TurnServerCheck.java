package dev.starling.internal.host.netcheck;

import dev.starling.core.Endpoint;
import dev.starling.internal.nat.turn.TurnClientMachine;
import dev.starling.internal.nat.turn.TurnClientMachine.Command;
import dev.starling.internal.nat.turn.TurnClientMachine.Event;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Tests a TURN server by allocating an address and sending a datagram from that address to itself. */
public final class TurnServerCheck {
    /**
     * The test's result.
     *
     * @param relayed the allocated address, if any
     * @param tookMs the time from the first request to the datagram's arrival
     * @param problem the reason for the failure, or empty on success
     * @param warning a reason why it may fail for other peers, or empty
     */
    public record Result(Optional<Endpoint> relayed, long tookMs, String problem, String warning) {}

    /** The overall timeout, which allows for a slow server and a lost first datagram. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration SLICE = Duration.ofMillis(50);
    private static final int DATAGRAM_BYTES_MAX = 2048;

    private TurnServerCheck() {}

    /**
     * Runs the test.
     *
     * @param check throws if the user has requested a stop
     */
    public static Result of(World world, Endpoint server, String user, String password, Runnable check) {
        Duration begun = world.elapsed();
        Pending<Endpoint> allocated = world.pending();
        Pending<String> problem = world.pending();
        try (DatagramDriver datagrams = world.newDatagramDriver()) {
            DatagramRun<Command> run = datagrams.open(new DatagramJob<Command, Event>(
                    "turn",
                    new TurnClientMachine(server, user, password),
                    List.of(Endpoint.parse(server.ip().v4() ? "0.0.0.0:0" : "[::]:0")),
                    DATAGRAM_BYTES_MAX,
                    event -> {
                        switch (event) {
                            case Event.Borrowed(Endpoint at, Endpoint seen) -> allocated.complete(at);
                            case Event.Came came -> problem.complete("");
                            case Event.Refused(Endpoint peer, int code, String reason) ->
                                problem.complete("it refuses to relay to " + peer + ": " + reason);
                            case Event.Ended(int code, String reason) -> problem.complete(reason);
                        }
                    },
                    broken -> problem.complete(String.valueOf(broken))));
            run.begin();
            Optional<Endpoint> relayed = Optional.empty();
            Optional<String> outcome = Optional.empty();
            while (outcome.isEmpty() && world.elapsed().minus(begun).compareTo(TIMEOUT) < 0) {
                check.run();
                if (relayed.isEmpty()) {
                    relayed = allocated.await(SLICE);
                    relayed.ifPresent(at -> run.command(new Command.Send(at, new byte[] {1})));
                }
                outcome = problem.await(relayed.isEmpty() ? Duration.ZERO : SLICE);
            }
            long tookMs = world.elapsed().minus(begun).toMillis();
            run.command(new Command.Leave());
            String missing = relayed.isPresent()
                    ? "it allocated an address, but did not relay the test datagram"
                    : server + " does not answer";
            return new Result(
                    relayed,
                    tookMs,
                    outcome.orElse(missing),
                    relayed.map(at -> warning(server, at)).orElse(""));
        }
    }

    /**
     * Warns of a relayed address that others cannot reach. The test datagram never leaves the server, so it passes
     * anyway.
     */
    public static String warning(Endpoint server, Endpoint relayed) {
        return AddressScope.of(relayed.ip()).compareTo(AddressScope.of(server.ip())) > 0
                ? "the relayed address " + relayed.ip()
                        + " is not reachable from outside the server's network; a seed needs 'starling seed --announce "
                        + server.ip() + "'"
                : "";
    }
}

package dev.starling.testbed.demo;

import dev.starling.config.TurnLimits;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.internal.nat.turn.TurnServerMachine;
import dev.starling.internal.nat.turn.TurnUsers;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The public server of the NAT demonstration: Starling's STUN and TURN server, and on the same port a signalling channel
 * for two peers. ICE leaves signalling to the application (RFC 8445 §1).
 */
final class RelayServer implements Machine<DatagramInput<Void>, DatagramOutput<Void>> {
    static final int PORT = 3478;
    static final String USER = "lesson";
    static final String PASSWORD = "simulated";

    private record Description(Endpoint from, Bytes data) {}

    private final TurnServerMachine turn = new TurnServerMachine(
            new TurnUsers("lesson", Map.of(USER, PASSWORD), Optional.empty()), TurnLimits.DEFAULT, IpAddress.ANY);
    /** The description that waits for the other peer's. */
    private @Nullable Description waiting;

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Void>> env) {
        if (!(input instanceof DatagramInput.Received<Void> received) || !IcePeer.isDescription(received.data())) {
            turn.handle(input, env);
            return;
        }
        Description first = waiting;
        if (first == null) {
            waiting = new Description(received.from(), Bytes.wrap(received.data()));
        } else {
            waiting = null;
            env.out(new DatagramOutput.Send<>(received.socket(), received.from(), first.data.toArray()));
            env.out(new DatagramOutput.Send<>(received.socket(), first.from, received.data()));
        }
    }

    @Override
    public long deadlineNs() {
        return turn.deadlineNs();
    }
}

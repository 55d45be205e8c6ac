package dev.starling.sim;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.holepunch.PathCommand;
import dev.starling.internal.nat.holepunch.PathConfig;
import dev.starling.internal.nat.holepunch.PathEvent;
import dev.starling.internal.nat.holepunch.PathMachine;
import dev.starling.internal.nat.stun.StunServerMachine;
import dev.starling.internal.simulator.NatConfig;
import dev.starling.internal.simulator.NatDevice;
import dev.starling.internal.simulator.SimNode;
import dev.starling.internal.simulator.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Two hosts behind NATs that look for a way, 50 ms apart; what they say passes a relay, which takes twice as long. */
final class PathPair {
    static final Duration ONE_WAY = Duration.ofMillis(25);

    /** One of the two. */
    final class Side {
        final PathMachine machine;
        final SimNode<PathCommand, PathEvent> node;

        @Nullable
        PathEvent end;

        @Nullable
        Side other;

        long endedNs;

        Side(boolean chooses, NatKind nat, List<Endpoint> reflectors) {
            machine = new PathMachine(chooses, reflectors, PathConfig.DEFAULT);
            node = simulator.add(machine, NatConfig.of(nat), this::told);
        }

        private void told(PathEvent event) {
            if (event instanceof PathEvent.SendMessage(Bytes message)) {
                tell(message);
                return;
            }
            if (event instanceof PathEvent.SprayStarted) {
                return;
            }
            end = event;
            endedNs = simulator.nowNs();
            if (event instanceof PathEvent.Found found && !found.selection().isEmpty()) {
                tell(found.selection());
            }
        }

        private void tell(Bytes message) {
            simulator.at(simulator.nowNs() + 2 * ONE_WAY.toNanos(), () -> {
                if (other != null) {
                    other.node.command(new PathCommand.MessageReceived(message));
                }
            });
        }
    }

    final Simulator simulator;
    final Side one;
    final Side other;

    PathPair(long seed, NatKind chooses, NatKind follows, double loss) {
        simulator = new Simulator(
                seed, LinkModel.DEFAULT.latency(new Latency.Fixed(ONE_WAY)).loss(loss));
        List<Endpoint> reflectors = new ArrayList<>();
        SimNode<Void, Void> relay =
                simulator.add(new StunServerMachine(StunServerMachine.Config.DEFAULT), List.of(), nothing -> {});
        for (int socket = 0; socket < 2; socket++) {
            relay.open(socket, 3478 + socket);
            reflectors.add(Objects.requireNonNull(relay.local(socket)));
        }
        one = new Side(true, chooses, reflectors);
        other = new Side(false, follows, reflectors);
        one.other = other;
        other.other = one;
    }

    /** Runs until both are done. */
    PathPair run(boolean vouched) {
        for (Side side : List.of(one, other)) {
            side.node.open(0, 0);
            Side partner = side == one ? other : one;
            if (vouched) {
                side.node.command(new PathCommand.AddressConfirmed(outer(partner)));
            }
        }
        simulator.runUntil(() -> one.end != null && other.end != null, Duration.ofSeconds(15));
        return this;
    }

    /** Where a relay has it connected. */
    private static IpAddress outer(Side side) {
        NatDevice outermost = side.node.host.site.outermost().nat;
        return outermost == null || !outermost.translates() ? side.node.host.ip : outermost.external();
    }

    boolean found() {
        return one.end instanceof PathEvent.Found && other.end instanceof PathEvent.Found;
    }

    /** Whether a datagram from the side that connects comes in at the port where the other one listens. */
    boolean passes() {
        if (!(one.end instanceof PathEvent.Found here) || !(other.end instanceof PathEvent.Found there)) {
            return false;
        }
        Party listener = new Party(simulator, one.node, here.port());
        Party dialer = new Party(simulator, other.node, there.port());
        dialer.say(0, there.remote(), 1, 2, 3);
        simulator.run(Duration.ofMillis(100));
        return listener.heard.stream()
                .anyMatch(heard -> heard.data().length == 3 && heard.from().equals(here.remote()));
    }

    /** Until the side that connects may do so. */
    Duration took() {
        return Duration.ofNanos(Math.max(one.endedNs, other.endedNs));
    }

    /** Of both sides together. */
    int sent() {
        return one.machine.sent() + other.machine.sent();
    }
}

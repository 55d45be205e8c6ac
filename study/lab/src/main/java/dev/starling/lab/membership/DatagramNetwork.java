package dev.starling.lab.membership;

import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A membership protocol over datagrams, where only a missing response reveals that a peer is dead.
 *
 * @param <M> the protocol's message type
 * @param <T> its machine
 */
abstract class DatagramNetwork<
                M, T extends Machine<OverlayInput<M, MembershipCommand>, OverlayOutput<M, MembershipEvent>>>
        extends MembershipNetwork {
    final List<T> machines;
    final Crowd<M, MembershipCommand, MembershipEvent> crowd;

    DatagramNetwork(RunSeeds seeds, int peers, Links links, IntFunction<T> make, FailureDetectionStats tally) {
        super(tally);
        machines = IntStream.range(0, peers).mapToObj(make).toList();
        crowd = new Crowd<>(seeds, peers, links, machines::get, (_, tick, event) -> tally.event(tick, event));
    }

    @Override
    public Crowd<?, ?, ?> crowd() {
        return crowd;
    }

    @Override
    public void join(int peer, int contact) {
        crowd.command(peer, new MembershipCommand.Join(contact));
    }
}

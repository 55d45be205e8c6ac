package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.encoding.PeerId;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Peer;
import java.util.Optional;
import java.util.function.Supplier;

/** Keeps a command that dials with its own peer, such as {@code ping}, away from a machine that the fleet has removed. */
final class FleetCheck {
    private final HostKeeper keeper;
    private final ProfileHost host;
    private final PeerId target;

    private FleetCheck(HostKeeper keeper, ProfileHost host, PeerId target) {
        this.keeper = keeper;
        this.host = host;
        this.target = target;
    }

    /** Returns empty if the target is not a member of the profile's fleet. */
    static Optional<FleetCheck> start(Shell shell, Console console, Peer peer, PeerId target) {
        if (!Contacts.readOrNone(shell.environment()).memberIds().contains(target)) {
            return Optional.empty();
        }
        return ProfileIdentity.stored(shell).map(member -> {
            HostKeeper keeper = new HostKeeper(shell, console, /* fixedAddresses= */ false);
            ProfileHost host = keeper.add(peer, member, /* listens= */ false, null, notice -> {});
            return new FleetCheck(keeper, host, target);
        });
    }

    /** Asks the other members about the target while it is dialed. */
    <T> T dial(Supplier<T> dial) {
        return host.dialUnlessRemoved(target, dial);
    }

    /** Stores what the members have reported. Call this before the peer is closed. */
    void finish(StopSignal stop) {
        try (TunnelLog _ = keeper.log()) {
            keeper.settle(stop);
            keeper.stop();
        }
    }
}

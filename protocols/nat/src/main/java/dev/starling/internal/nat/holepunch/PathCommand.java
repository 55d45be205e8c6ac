package dev.starling.internal.nat.holepunch;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;

/** A command for a {@link PathMachine}. */
public sealed interface PathCommand {
    /** A message that the remote peer has sent over the relay. */
    record MessageReceived(Bytes message) implements PathCommand {}

    /**
     * A third party confirms that the remote peer is connected from this address, so probes to it do not hit an
     * uninvolved host.
     */
    record AddressConfirmed(IpAddress address) implements PathCommand {}

    /** The relayed connection has ended. */
    record RelayLost() implements PathCommand {}
}

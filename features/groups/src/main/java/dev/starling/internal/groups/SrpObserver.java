package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;

/** A passive observer of a peer's groups, under the rules of {@code PeerObserver}. It is registered with {@code PeerObservers.ofFeature}. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public interface SrpObserver {
    /** Called on the application's thread before a command is queued for the Stream Relay Protocol. */
    void srpCommand(SrpCommand command);

    /** Called before an event of the Stream Relay Protocol is handled. */
    void srpEvent(SrpEvent event);

    /** Called when a group's packet from the neighbour with the SRP id {@code from} has been stored. */
    void srpPacketStored(Bytes packetId, Bytes from);
}

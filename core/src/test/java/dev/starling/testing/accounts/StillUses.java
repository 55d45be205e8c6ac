package dev.starling.testing.accounts;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Names the accounts that a test still uses when it ends. They are recounted, but need not be empty before the world closes. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface StillUses {
    /** The accounts of a stream that stays open, and of its handler. */
    String OPEN_STREAM = "internal.host.flow.OutgoingMessage,internal.host.serving.InFlight";

    /** The accounts of data that has arrived in a stream, and that its application does not read. */
    String UNREAD_DATA = "internal.host.libp2p.stream.ReceiveBuffer,internal.host.flow.ByteBudget";

    /** The accounts of a write that is blocked, because the other side does not read. */
    String BLOCKED_WRITE = "internal.host.libp2p.stream.InFlightWrites,internal.host.libp2p.resources.SendCredit";

    /** The prefixes of the names of the accounts. An element may list several, separated by commas. */
    String[] accounts();

    String reason();
}

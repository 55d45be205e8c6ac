package dev.starling.kad;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.kad.wire.KadMessage;
import java.util.Optional;

/**
 * Something that another member has left here, as it was said: for a store that outlives this one.
 *
 * @param what {@code ADD_PROVIDER} or {@code PUT_VALUE}
 * @param epochMs when, by the calendar
 */
public record Left(KadMessage what, PeerId from, Optional<IpAddress> seenAt, long epochMs) {}

package dev.starling.internal.libp2p.kad;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import java.util.Optional;

/**
 * A stored record: a request by which another node stored data here, in a form that can be persisted across restarts.
 *
 * @param what the {@code ADD_PROVIDER} or {@code PUT_VALUE} request
 * @param epochMs the wall-clock time at which the request arrived
 */
public record Left(KadMessage what, PeerId from, Optional<IpAddress> seenAt, long epochMs) {}

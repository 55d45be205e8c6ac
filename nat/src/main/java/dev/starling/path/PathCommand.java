package dev.starling.path;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;

/** What the user of a {@link PathMachine} tells it. */
public sealed interface PathCommand {
    /** A message that the other side has said over the relay. */
    record Heard(Bytes message) implements PathCommand {}

    /** A third party has the other side connected from this address, so that it is nobody else who would get our shots. */
    record Vouched(IpAddress address) implements PathCommand {}

    /** The relay no longer joins the two. */
    record Alone() implements PathCommand {}
}

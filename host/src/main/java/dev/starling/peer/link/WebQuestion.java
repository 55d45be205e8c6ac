package dev.starling.peer.link;

import dev.starling.core.IpAddress;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Something that is to be fetched from the web.
 *
 * @param address {@code http://} or {@code https://}
 * @param mayBeAsked which addresses its name may stand for, also after it has sent us on to another
 * @param bytesMax longer answers are refused
 * @param from this machine's address to ask from; empty for any
 * @param begin where the part begins that is wanted, which has {@code bytesMax} bytes; empty for all
 */
public record WebQuestion(
        URI address, Predicate<IpAddress> mayBeAsked, int bytesMax, Optional<IpAddress> from, OptionalLong begin) {
    /** For all that stands there. */
    public WebQuestion(URI address, Predicate<IpAddress> mayBeAsked, int bytesMax, Optional<IpAddress> from) {
        this(address, mayBeAsked, bytesMax, from, OptionalLong.empty());
    }

    /** The same for a part. */
    public WebQuestion part(long place, int bytes) {
        return new WebQuestion(address, mayBeAsked, bytes, from, OptionalLong.of(place));
    }
}

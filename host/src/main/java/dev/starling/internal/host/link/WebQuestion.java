package dev.starling.internal.host.link;

import dev.starling.core.IpAddress;
import java.net.URI;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * An HTTP GET request for {@link LinkDriver#fetch(WebQuestion)}.
 *
 * @param address an {@code http://} or {@code https://} URL
 * @param mayBeAsked the filter for the server's IP addresses, which also applies after redirects
 * @param bytesMax the maximum size of the response body; longer responses are rejected
 * @param from the local IP address to connect from, or empty for any
 * @param begin the offset for a range request of {@code bytesMax} bytes, or empty to request the whole resource
 */
public record WebQuestion(
        URI address, Predicate<IpAddress> mayBeAsked, int bytesMax, Optional<IpAddress> from, OptionalLong begin) {
    /** Creates a request for the whole resource. */
    public WebQuestion(URI address, Predicate<IpAddress> mayBeAsked, int bytesMax, Optional<IpAddress> from) {
        this(address, mayBeAsked, bytesMax, from, OptionalLong.empty());
    }

    /** Returns a copy that requests {@code bytes} bytes starting at the given offset. */
    public WebQuestion withRange(long offset, int bytes) {
        return new WebQuestion(address, mayBeAsked, bytes, from, OptionalLong.of(offset));
    }
}

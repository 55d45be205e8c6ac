package dev.starling.peer.http;

import dev.starling.peer.link.LinkDriver;
import dev.starling.peer.link.WebQuestion;
import java.time.Duration;

/** Performs HTTP requests within the caller's timeout. The real world's socket driver implements it. */
public interface TimedFetcher {
    /**
     * Performs a request like {@link LinkDriver#fetch}.
     *
     * @param timeout the time for which the server may be silent
     */
    byte[] fetch(WebQuestion request, Duration timeout);

    /** Returns the driver itself, or, if it has no timeouts, an adapter that ignores them. */
    static TimedFetcher of(LinkDriver driver) {
        return driver instanceof TimedFetcher fetcher ? fetcher : (request, timeout) -> driver.fetch(request);
    }
}

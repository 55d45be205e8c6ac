package dev.starling.filesharing.napster.live;

import dev.starling.filesharing.napster.NapsterMessage;
import java.time.Duration;

/**
 * The keep-alive between a client and its server. Without it, a NAT would forget the idle connection, the client would not notice, and
 * the server would keep its files and refuse its nick.
 */
final class KeepAlive {
    /** The program name in the login of a client that sends keep-alives. The server tolerates the silence of other clients. */
    static final String PROGRAM = "starling keep-alive";

    /** The request for statistics, which has no side effect. */
    static final NapsterMessage REQUEST = new NapsterMessage.Other(214, "");

    static final Duration INTERVAL = Duration.ofSeconds(20);
    static final Duration TIMEOUT = INTERVAL.multipliedBy(3);

    private KeepAlive() {}
}

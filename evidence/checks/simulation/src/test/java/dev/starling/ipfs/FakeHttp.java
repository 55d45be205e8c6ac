package dev.starling.ipfs;

import dev.starling.internal.host.link.LinkDriver;
import java.net.URI;
import java.util.List;

/** Gives IPFS a test's own HTTP client, because the simulated world has none. */
public final class FakeHttp {
    private FakeHttp() {}

    /** Returns options without a DHT, whose routers and gateways are reached through the client. */
    public static IpfsOptions options(LinkDriver client, List<URI> routers, List<URI> gateways) {
        return IpfsOptions.defaults().withoutDht().httpThrough(() -> client, routers, gateways);
    }
}

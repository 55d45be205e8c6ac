package dev.starling.internal.ipfs.exchange;

import dev.starling.dht.Dht;
import dev.starling.internal.host.link.LinkDriver;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sources of providers and blocks other than the connected peers.
 *
 * @param http the HTTP client, which is present if there are routers or gateways
 * @param routers the base URLs of delegated routers
 * @param gateways the base URLs of trustless gateways
 * @param timeout the time for which a router or a gateway may be silent
 */
public record Routing(
        @Nullable Dht dht, @Nullable LinkDriver http, List<URI> routers, List<URI> gateways, Duration timeout) {}

package dev.starling.internal.sockets.discovery;

import dev.starling.core.Endpoint;
import dev.starling.internal.libp2p.discovery.DnsaddrConfig;
import java.util.List;

/**
 * The settings of DNS resolution.
 *
 * @param servers the servers in the order in which they are queried, or empty for the system's
 * @param queryTimeoutMs the timeout of one query to one server
 * @param resolutions the maximum number of concurrent resolutions; further ones are refused
 * @param limits the limits of each resolution
 */
public record DnsSettings(List<Endpoint> servers, long queryTimeoutMs, int resolutions, DnsaddrConfig limits) {
    /** The default settings, which use the system's servers. */
    public static final DnsSettings DEFAULT = new DnsSettings(List.of(), 3000, 256, DnsaddrConfig.DEFAULT);

    public DnsSettings {
        servers = List.copyOf(servers);
        if (queryTimeoutMs < 1 || resolutions < 1) {
            throw new IllegalArgumentException("the timeout and the number of resolutions must be positive, not "
                    + queryTimeoutMs + ", " + resolutions);
        }
    }

    /** Returns a copy with these servers. */
    public DnsSettings servers(List<Endpoint> value) {
        return new DnsSettings(value, queryTimeoutMs, resolutions, limits);
    }

    /** Returns a copy with this query timeout. */
    public DnsSettings queryTimeoutMs(long value) {
        return new DnsSettings(servers, value, resolutions, limits);
    }

    /** Returns a copy with this limit of concurrent resolutions. */
    public DnsSettings resolutions(int value) {
        return new DnsSettings(servers, queryTimeoutMs, value, limits);
    }

    /** Returns a copy with these limits. */
    public DnsSettings limits(DnsaddrConfig value) {
        return new DnsSettings(servers, queryTimeoutMs, resolutions, value);
    }
}

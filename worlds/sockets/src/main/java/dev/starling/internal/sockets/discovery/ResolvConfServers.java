package dev.starling.internal.sockets.discovery;

import io.netty.resolver.dns.DnsServerAddressStream;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.resolver.dns.UnixResolverDnsServerAddressStreamProvider;
import java.io.IOException;

/** Reads resolv.conf(5) for each query. Netty reads it only every five minutes, and so keeps asking the servers of the previous network. */
record ResolvConfServers(String file) implements DnsServerAddressStreamProvider {
    /** The folder in which macOS keeps the servers of single domains. */
    private static final String DOMAIN_FILES = "/etc/resolver";

    @Override
    public DnsServerAddressStream nameServerAddressStream(String hostname) {
        try {
            DnsServerAddressStream servers = new UnixResolverDnsServerAddressStreamProvider(file, DOMAIN_FILES)
                    .nameServerAddressStream(hostname);
            if (servers != null) {
                return servers;
            }
        } catch (IOException | IllegalArgumentException unusable) {
            // The file may be half written. The next query reads it again.
        }
        return DnsServerAddressStreamProviders.platformDefault().nameServerAddressStream(hostname);
    }
}

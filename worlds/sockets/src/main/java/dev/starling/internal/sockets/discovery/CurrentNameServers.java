package dev.starling.internal.sockets.discovery;

import io.netty.resolver.dns.DnsServerAddressStream;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.resolver.dns.DnsServerAddressStreamProviders;
import io.netty.resolver.dns.DnsServerAddresses;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.Hashtable;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Supplies the name servers of the network that this machine is in now. On Windows, Netty reads them only once, so a laptop would keep
 * those of its first network. The JDK's DNS provider follows the changes, and has a cache of its own.
 */
final class CurrentNameServers implements DnsServerAddressStreamProvider {
    private static final int DNS_PORT = 53;

    private final Supplier<String> urls;

    /** @param urls supplies {@code dns://} URLs, separated by spaces */
    CurrentNameServers(Supplier<String> urls) {
        this.urls = urls;
    }

    /** Returns the URLs of the system's name servers, or an empty string if the JDK has no DNS provider. This sends no query. */
    @SuppressWarnings({"JdkObsolete", "BanJNDI"}) // JNDI takes only a Hashtable, and nothing is looked up in it.
    static String ofSystem() {
        Hashtable<String, String> environment = new Hashtable<>();
        environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        environment.put(Context.PROVIDER_URL, "dns://");
        try {
            Context context = new InitialContext(environment);
            try {
                return Objects.toString(context.getEnvironment().get(Context.PROVIDER_URL), "");
            } finally {
                context.close();
            }
        } catch (NamingException noProvider) {
            return "";
        }
    }

    @Override
    public DnsServerAddressStream nameServerAddressStream(String hostname) {
        List<InetSocketAddress> servers = new ArrayList<>();
        for (String url : urls.get().split(" ", -1)) {
            try {
                URI uri = new URI(url);
                if (uri.getHost() != null) {
                    servers.add(new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? DNS_PORT : uri.getPort()));
                }
            } catch (URISyntaxException unusable) {
                // The other servers may still be usable.
            }
        }
        servers.removeIf(InetSocketAddress::isUnresolved);
        return servers.isEmpty()
                ? DnsServerAddressStreamProviders.platformDefault().nameServerAddressStream(hostname)
                : DnsServerAddresses.sequential(servers).stream();
    }
}

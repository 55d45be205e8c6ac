package dev.starling.peer.proxy;

import dev.starling.core.IpAddress;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import java.util.Optional;
import java.util.function.Predicate;

/** Dials plain TCP links through the user's proxy. The real world's link driver implements it, and the layers above pass it on. */
public interface ProxyDialer {
    /**
     * Starts to dial through the proxy. The link's remote address is the given host and port.
     *
     * @param host a name or an IP address
     * @param allowed the filter for the addresses of the host
     * @return empty if no proxy applies to this host, so that the caller must dial directly
     */
    Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure);

    /** Returns whether {@link #dialThroughProxy} would use a proxy. */
    boolean hasProxyFor(String host, int port);

    /** Returns the given host or driver if it supports proxies, and otherwise a dialer for which no proxy ever applies. */
    static ProxyDialer of(Object hostOrDriver) {
        return hostOrDriver instanceof ProxyDialer dialer ? dialer : None.INSTANCE;
    }

    /** The dialer of a world without proxies. */
    enum None implements ProxyDialer {
        INSTANCE;

        @Override
        public Optional<Dialing> dialThroughProxy(
                String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
            return Optional.empty();
        }

        @Override
        public boolean hasProxyFor(String host, int port) {
            return false;
        }
    }
}

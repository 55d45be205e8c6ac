package dev.starling.internal.host.netcheck;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;

/** The scope in which an address is reachable, widest first. */
public enum AddressScope {
    INTERNET,
    LOCAL_NETWORK,
    THIS_MACHINE;

    /** A DNS name other than {@code localhost} counts as public. */
    public static AddressScope of(Multiaddr address) {
        return address.endpoint()
                .map(endpoint -> of(endpoint.ip()))
                .orElseGet(() ->
                        address.components().getFirst().text().equalsIgnoreCase("localhost") ? THIS_MACHINE : INTERNET);
    }

    /** Returns the scope of an IP address or a DNS name, as written in a URL. */
    public static AddressScope ofHost(String host) {
        try {
            return of(IpAddress.parse(host.replace("[", "").replace("]", "")));
        } catch (IllegalArgumentException name) {
            return host.equalsIgnoreCase("localhost") ? THIS_MACHINE : INTERNET;
        }
    }

    public static AddressScope of(IpAddress ip) {
        return ip.isLoopback() || ip.isWildcard() ? THIS_MACHINE : ip.isPrivate() ? LOCAL_NETWORK : INTERNET;
    }
}

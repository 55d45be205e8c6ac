package dev.starling.internal.http.address;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.platform.Platform;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;

/** Converts addresses to those of the JDK, without resolving a name. */
public final class SocketAddresses {
    private SocketAddresses() {}

    public static InetSocketAddress of(Endpoint endpoint) {
        return of(endpoint.ip(), "", endpoint.port());
    }

    /** Throws {@link IllegalArgumentException} unless {@code zone} is empty or names an interface of this machine. */
    public static InetSocketAddress of(IpAddress ip, String zone, int port) {
        try {
            byte[] address = ip.toArray();
            if (zone.isEmpty()) {
                return new InetSocketAddress(InetAddress.getByAddress(address), port);
            }
            NetworkInterface through = NetworkInterface.getByName(zone);
            if (through == null) {
                throw new IllegalArgumentException("this machine has no network interface \"" + zone + "\" (see: "
                        + Platform.current().listAddressesCommand() + ")");
            }
            return new InetSocketAddress(Inet6Address.getByAddress(null, address, through), port);
        } catch (UnknownHostException | SocketException e) {
            throw new IllegalArgumentException(
                    "no address through the interface \"" + zone + "\": " + e.getMessage(), e);
        }
    }
}

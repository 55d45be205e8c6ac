package dev.starling.net.socket;

import dev.starling.core.IpAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The addresses of this machine's interfaces. */
public final class InterfaceAddresses {
    private InterfaceAddresses() {}

    /** Returns this machine's addresses, without link-local ones and with loopback last. */
    public static List<IpAddress> own() {
        return interfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> !address.isLinkLocalAddress())
                .map(address -> IpAddress.of(address.getAddress()))
                .sorted(Comparator.comparing(IpAddress::isLoopback).thenComparing(address -> address))
                .toList();
    }

    private static Stream<NetworkInterface> interfaces() {
        try {
            return NetworkInterface.networkInterfaces();
        } catch (SocketException e) {
            return Stream.empty();
        }
    }
}

package dev.starling.transfer;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * Keeps the other side from sending us to services of this machine. Addresses of the local network are dialed: that is how two in one
 * home meet.
 *
 * @param open whether the user has named a mailbox server on this machine, so that the other side may well be here
 */
record ThisMachine(boolean open) {
    static ThisMachine meetingAt(URI server) {
        return new ThisMachine(isIt(Objects.requireNonNullElse(server.getHost(), "")));
    }

    /** Whether a host that the other side names is left alone. */
    boolean refuses(String host) {
        return !open && isIt(host);
    }

    boolean refuses(Multiaddr address) {
        return !open && address.endpoint().map(at -> isIt(at.ip())).orElse(false);
    }

    List<Multiaddr> allowed(List<Multiaddr> addresses) {
        return addresses.stream().filter(address -> !refuses(address)).toList();
    }

    private static boolean isIt(String host) {
        try {
            return isIt(IpAddress.parse(host.replace("[", "").replace("]", "")));
        } catch (IllegalArgumentException name) {
            return host.toLowerCase(Locale.ROOT).matches("(.*\\.)?localhost\\.?");
        }
    }

    private static boolean isIt(IpAddress ip) {
        return ip.leadsTo().isLoopback() || ip.leadsTo().isAny();
    }
}

package dev.starling.cli.tunnel;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.netcheck.AddressScope;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.reach.Ticket;
import java.util.List;
import java.util.Optional;

/** The lines that {@code expose}, {@code forward} and {@code up} have in common. */
public final class TunnelLines {
    private TunnelLines() {}

    public static JsonEvent listening(Ticket ticket, List<Multiaddr> addresses, List<String> services) {
        return new ListeningEvent(
                ticket.peerId().toString(),
                addresses.stream().map(Multiaddr::toString).toList(),
                ticket.toString(),
                services);
    }

    /** Returns a warning if no other machine can find or reach a host. */
    public static Optional<String> isolation(List<Multiaddr> bootstrap, List<Multiaddr> addresses) {
        return bootstrap.isEmpty()
                        && addresses.stream().allMatch(address -> AddressScope.of(address) == AddressScope.THIS_MACHINE)
                ? Optional.of(
                        "only this machine can connect; for others, run 'starling init', or add --bootstrap or --listen")
                : Optional.empty();
    }

    public static String exposed(TunnelDeclaration tunnel, TextStyle paint) {
        return paint.strong(TerminalText.inline(tunnel.target() + " is exposed as " + tunnel.name())) + " to "
                + (tunnel.everyone()
                        ? "every peer"
                        : tunnel.allowed().isEmpty() ? "no peer" : String.join(", ", tunnel.allowed()));
    }

    public static JsonEvent forwarding(TunnelAddress bound, String peer, String service) {
        return new ForwardingEvent(bound.toString(), peer, service);
    }

    public static String forwarded(TunnelAddress bound, String peer, String service, TextStyle paint) {
        return paint.strong(TerminalText.inline(bound + " leads to " + service + " at " + peer));
    }

    /** Returns a warning if other machines can use a forwarded address. */
    public static Optional<String> sharedAccess(TunnelAddress bound, String service) {
        return bound.isLocal()
                ? Optional.empty()
                : Optional.of("every machine that can reach " + bound + " uses your access to " + service
                        + "; to prevent that, listen on 127.0.0.1");
    }

    record ListeningEvent(String peerId, List<String> addrs, String ticket, List<String> services)
            implements JsonEvent {}

    record ForwardingEvent(String local, String peer, String name) implements JsonEvent {}
}

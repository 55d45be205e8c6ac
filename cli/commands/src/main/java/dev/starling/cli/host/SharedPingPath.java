package dev.starling.cli.host;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.HostSettings;
import dev.starling.encoding.PeerId;
import dev.starling.node.host.ControlClient;
import dev.starling.node.host.HostStatus;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** The connection of {@code starling up} to a contact, which its tunnels use. */
final class SharedPingPath implements PingPath {
    private final Ticket contact;
    private final Console console;
    private final Duration timeout;
    private final Supplier<HostStatus.Route> probe;
    private final Duration connectTime;
    private HostStatus.Route route;
    private boolean first = true;
    private boolean open = true;

    /** Blocks until {@code up} is connected and has sent the first ping. */
    SharedPingPath(ControlClient up, Ticket contact, HostSettings settings, StopSignal stop, Console console) {
        this.console = console;
        this.contact = contact;
        timeout = settings.timeout();
        probe = () -> StoppableCall.of(
                Thread.ofVirtual().name("ping")::start, stop, () -> up.ping(contact, settings.joinTimeout(), timeout));
        long beganNs = System.nanoTime();
        route = probe.get();
        connectTime = Duration.ofNanos(System.nanoTime() - beganNs)
                .minus(route.roundTrip().orElse(Duration.ZERO));
    }

    @Override
    public PeerId remote() {
        return contact.peerId();
    }

    @Override
    public Duration connectTime() {
        return connectTime;
    }

    @Override
    public Duration ping() {
        try {
            route = first ? route : probe.get();
        } catch (PeerException e) {
            open = false;
            throw e;
        }
        first = false;
        return route.roundTrip()
                .orElseThrow(() ->
                        new PeerException(PeerException.Code.TIMEOUT, "no response within " + Durations.text(timeout)));
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    private boolean isRelayed() {
        return route.type() == HostStatus.PathType.RELAYED;
    }

    @Override
    public Fields fields() {
        double connectMs = PingCommand.ms(connectTime);
        return isRelayed()
                ? new Fields(
                        "relayed", route.method(), Optional.of(console.withOptions(route.reason())), connectMs, null)
                : new Fields("direct", route.method(), Optional.empty(), null, connectMs);
    }

    @Override
    public String text() {
        return "on the connection of 'starling up', "
                + (isRelayed()
                        ? "through a relay\nno direct path: " + TerminalText.inline(route.reason())
                        : "direct (" + route.method() + ")");
    }
}

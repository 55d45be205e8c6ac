package dev.starling.cli.session;

import static dev.starling.cli.frame.JsonEvent.nonEmpty;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.node.host.HostStatus;
import dev.starling.node.inbox.InboxStatus;
import dev.starling.node.inbox.PartialTransfer;
import dev.starling.node.profile.Contacts;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A process's contacts and tunnels in its response to {@code starling status}, which merges those of all processes. */
public final class ProfileStatusFields {
    /** The event of a process that reports nothing but contacts and tunnels. */
    public static final String ACTIVITY = "activity";

    public static final String CONTACTS = "contacts";
    public static final String TUNNELS = "tunnels";
    public static final String INBOX = "inbox";
    public static final String PROBLEMS = "problems";

    private static final double MICROS_PER_MILLI = 1000;

    private ProfileStatusFields() {}

    public static Activity of(List<HostStatus> hosts) {
        return new Activity(
                hosts.stream()
                        .flatMap(host -> host.contacts().stream())
                        .map(ProfileStatusFields::contact)
                        .toList(),
                hosts.stream()
                        .flatMap(host -> host.tunnels().stream())
                        .map(ProfileStatusFields::tunnel)
                        .toList());
    }

    public static JsonEvent inbox(InboxStatus inbox, Contacts contacts) {
        return new InboxEvent(
                inbox.folder().toString(),
                inbox.usedBytes(),
                inbox.bytesMax(),
                inbox.partials().stream()
                        .map(partial -> partial(partial, contacts))
                        .toList(),
                inbox.problem());
    }

    private static Partial partial(PartialTransfer partial, Contacts contacts) {
        return new Partial(
                partial.name(),
                partial.folder().toString(),
                partial.bytes(),
                partial.running(),
                partial.expires().toEpochMilli(),
                partial.sender().map(sender -> contacts.nameOf(sender).orElseGet(sender::toString)));
    }

    private static JsonEvent contact(HostStatus.Contact contact) {
        return new ContactEvent(
                contact.name(),
                contact.id().toString(),
                route(contact.route()),
                traffic(contact.traffic()),
                contact.services(),
                contact.lastSeen().map(Instant::toEpochMilli));
    }

    private static JsonEvent tunnel(HostStatus.Tunnel tunnel) {
        return new TunnelEvent(
                tunnel.name(),
                tunnel.exposed() ? "expose" : "forward",
                tunnel.address(),
                tunnel.peers(),
                tunnel.route().map(ProfileStatusFields::route),
                traffic(tunnel.traffic()),
                nonEmpty(tunnel.problem()));
    }

    private static Route route(HostStatus.Route route) {
        return new Route(
                route.type().name().toLowerCase(Locale.ROOT),
                nonEmpty(route.method()),
                nonEmpty(route.reason()).map(reason -> SettingHint.forCommand(reason, option -> false)),
                route.roundTrip().map(time -> Math.rint(time.toNanos() / 1e3) / MICROS_PER_MILLI));
    }

    private static Traffic traffic(HostStatus.Traffic traffic) {
        return new Traffic(traffic.connections(), traffic.waiting(), traffic.sentBytes(), traffic.receivedBytes());
    }

    public record Activity(List<JsonEvent> contacts, List<JsonEvent> tunnels) {}

    record ContactEvent(
            String name,
            String peerId,
            @Inline Route route,
            @Inline Traffic traffic,
            List<String> services,
            Optional<Long> lastSeenMs)
            implements JsonEvent {}

    record TunnelEvent(
            String name,
            String role,
            String address,
            List<String> peers,
            @Inline Optional<Route> route,
            @Inline Traffic traffic,
            Optional<String> problem)
            implements JsonEvent {}

    record Route(String path, Optional<String> method, Optional<String> reason, Optional<Double> rttMs) {}

    record Traffic(long connections, long waitingConnections, long sentBytes, long receivedBytes) {}

    record InboxEvent(String path, long usedBytes, long limitBytes, List<Partial> partials, Optional<String> problem)
            implements JsonEvent {}

    record Partial(String name, String path, long bytes, boolean running, long expiresMs, Optional<String> from) {}
}

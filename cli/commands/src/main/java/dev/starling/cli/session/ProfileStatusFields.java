package dev.starling.cli.session;

import dev.starling.cli.frame.JsonLine;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.node.host.HostStatus;
import dev.starling.node.inbox.InboxStatus;
import dev.starling.node.inbox.PartialTransfer;
import dev.starling.node.profile.Contacts;
import java.util.List;
import java.util.Locale;

/** Adds a process's contacts and tunnels to its response to {@code starling status}, which merges those of all processes. */
public final class ProfileStatusFields {
    /** The event of a process that reports nothing but contacts and tunnels. */
    public static final String ACTIVITY = "activity";

    public static final String CONTACTS = "contacts";
    public static final String TUNNELS = "tunnels";
    public static final String INBOX = "inbox";
    public static final String PROBLEMS = "problems";

    private static final double MICROS_PER_MILLI = 1000;

    private ProfileStatusFields() {}

    public static JsonLine add(JsonLine line, List<HostStatus> hosts) {
        return line.with(
                        CONTACTS,
                        hosts.stream().flatMap(host -> host.contacts().stream()).toList(),
                        ProfileStatusFields::contact)
                .with(
                        TUNNELS,
                        hosts.stream().flatMap(host -> host.tunnels().stream()).toList(),
                        ProfileStatusFields::tunnel);
    }

    public static void addInbox(JsonLine line, InboxStatus inbox, Contacts contacts) {
        line.within(INBOX, fields -> {
            fields.with("event", INBOX)
                    .with("path", inbox.folder().toString())
                    .with("usedBytes", inbox.usedBytes())
                    .with("limitBytes", inbox.bytesMax())
                    .with("partials", inbox.partials(), (entry, partial) -> partial(entry, partial, contacts));
            inbox.problem().ifPresent(problem -> fields.with("problem", problem));
        });
    }

    private static void partial(JsonLine line, PartialTransfer partial, Contacts contacts) {
        line.with("name", partial.name())
                .with("path", partial.folder().toString())
                .with("bytes", partial.bytes())
                .with("running", partial.running())
                .with("expiresMs", partial.expires().toEpochMilli());
        partial.sender()
                .ifPresent(sender -> line.with("from", contacts.nameOf(sender).orElseGet(sender::toString)));
    }

    private static void contact(JsonLine line, HostStatus.Contact contact) {
        line.with("event", "contact")
                .with("name", contact.name())
                .with("peerId", contact.id().toString());
        route(line, contact.route());
        traffic(line, contact.traffic());
        line.with("services", contact.services());
        contact.lastSeen().ifPresent(time -> line.with("lastSeenMs", time.toEpochMilli()));
    }

    private static void tunnel(JsonLine line, HostStatus.Tunnel tunnel) {
        line.with("event", "tunnel")
                .with("name", tunnel.name())
                .with("role", tunnel.exposed() ? "expose" : "forward")
                .with("address", tunnel.address())
                .with("peers", tunnel.peers());
        tunnel.route().ifPresent(route -> route(line, route));
        traffic(line, tunnel.traffic());
        if (!tunnel.problem().isEmpty()) {
            line.with("problem", tunnel.problem());
        }
    }

    private static void route(JsonLine line, HostStatus.Route route) {
        line.with("path", route.type().name().toLowerCase(Locale.ROOT));
        if (!route.method().isEmpty()) {
            line.with("method", route.method());
        }
        if (!route.reason().isEmpty()) {
            line.with("reason", SettingHint.forCommand(route.reason(), option -> false));
        }
        route.roundTrip().ifPresent(time -> line.with("rttMs", Math.rint(time.toNanos() / 1e3) / MICROS_PER_MILLI));
    }

    private static void traffic(JsonLine line, HostStatus.Traffic traffic) {
        line.with("connections", traffic.connections())
                .with("waitingConnections", traffic.waiting())
                .with("sentBytes", traffic.sentBytes())
                .with("receivedBytes", traffic.receivedBytes());
    }
}

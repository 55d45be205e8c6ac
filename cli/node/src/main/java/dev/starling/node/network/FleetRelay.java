package dev.starling.node.network;

import dev.starling.config.AllowList;
import dev.starling.config.CircuitLimit;
import dev.starling.config.MailboxLimits;
import dev.starling.config.RelayLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.transfer.wormhole.MailboxUrl;
import dev.starling.node.fleet.Membership;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.RelayService;
import dev.starling.transfer.Mailboxes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A circuit relay on a member's own host, at which only the other members get reservations. This class is not thread-safe. */
public final class FleetRelay {
    /** The port of a seed, so that {@code starling init HOST} works for both. */
    public static final int PORT = 9001;

    private static final RelayLimits LIMITS = RelayLimits.DEFAULT
            .reservations(2 * Membership.MEMBERS_MAX)
            .reservationsPerIp(2 * Membership.MEMBERS_MAX)
            .circuits(4096)
            .circuitsPerPeer(2 * Membership.MEMBERS_MAX)
            .circuit(CircuitLimit.NONE);

    /** A machine that joins is no member yet, so every peer may use the mailboxes. They are few and small. */
    private static final MailboxLimits MAILBOXES =
            MailboxLimits.DEFAULT.mailboxes(64).mailboxBytes(1 << 20).bytes(4 << 20);

    private final Peer peer;
    private @Nullable Mailboxes mailboxes;
    private RelayService relay = new RelayService(LIMITS);
    private List<Subscription> running = List.of();
    private List<PeerId> allowed = List.of();

    public FleetRelay(Peer peer) {
        this.peer = peer;
    }

    /** Starts or stops the relay, and sets its clients. When it stops, open circuits continue. */
    public void update(boolean enabled, List<PeerId> members) {
        if (!enabled) {
            running.forEach(Subscription::close);
            running = List.of();
        } else if (running.isEmpty()) {
            relay = new RelayService(LIMITS);
            allow(members);
            mailboxes = mailboxes == null ? Mailboxes.on(peer, MAILBOXES, "") : mailboxes;
            running = List.of(
                    TextStreams.serve(ProtocolHost.of(peer), MailboxUrl.STREAM_PROTOCOL, mailboxes),
                    ProtocolHost.of(peer).add(relay),
                    ServiceDirectory.serve(peer, _ -> new ServiceDirectory(0, 0, 0, "", "")));
        } else if (!members.equals(allowed)) {
            List<PeerId> before = allowed;
            allow(members);
            // A client that was refused asks again only after minutes, or on a new connection.
            peer.connections().stream()
                    .filter(one -> members.contains(one.remote()) && !before.contains(one.remote()))
                    .forEach(Connection::close);
        }
    }

    private void allow(List<PeerId> members) {
        allowed = members;
        relay.configure(
                LIMITS,
                ServicePolicy.OPEN.allowed(
                        members.isEmpty()
                                ? AllowList.CLOSED
                                : AllowList.parse(
                                        members.stream().map(PeerId::toString).toList())));
    }
}

package dev.starling.internal.groups;

import dev.starling.internal.host.Mailbox;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.srp.SrpLimit;
import java.util.Locale;

/** Describes the limits of SRP for the peer's log. */
final class SrpLimits {
    private static final String SENDER = "check whether a peer floods this one";
    private static final String SLOWER = "send more slowly, or wait until earlier messages have been sent";

    static final Limit SUBSCRIPTION = new Limit(
            "group-subscription",
            "dropped a group message before its handler saw it",
            "16 MiB of waiting messages more than the cache holds, or " + Mailbox.QUEUED_MAX + " unicasts or queries",
            "return from the handler sooner");

    private record Text(String effect, String unit, String remedy) {}

    private SrpLimits() {}

    static Limit describe(SrpLimit.Reached reached) {
        Text text = textOf(reached.limit());
        String name = "group-" + reached.limit().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new Limit(name, text.effect(), reached.value() + " " + text.unit(), text.remedy());
    }

    private static String raise(String setting) {
        return "raise the limit (SrpConfig.Limits." + setting + ")";
    }

    /** Describes the limits on peers and their rates, and passes the others on. */
    private static Text textOf(SrpLimit limit) {
        return switch (limit) {
            case PEERS -> new Text("refused or evicted a peer for groups", "known peers", raise("peers"));
            case BOOTSTRAP_PEERS ->
                new Text("ignored a bootstrap peer for groups", "bootstrap peers", "configure fewer of them");
            case CONNECTION_ATTEMPTS ->
                new Text(
                        "ignored the introduction of a peer for groups",
                        "connection attempts at once",
                        "no action is needed, because introductions are repeated");
            case GROUPS_OF_PEER ->
                new Text(
                        "forgot one of another peer's groups",
                        "groups for that peer",
                        "update that peer, or let it join fewer groups");
            case MEMBERSHIPS ->
                new Text(
                        "forgot some groups of the peer that has the most",
                        "groups of all peers together",
                        raise("peers"));
            case RECEIVE_RATE ->
                new Text(
                        "dropped a datagram for groups",
                        "datagrams per second from one endpoint",
                        SENDER + ", or " + raise("receivePerSecond or controlPerSecond"));
            case JOIN_RATE ->
                new Text(
                        "dropped the announcement of a group",
                        "announcements per second from one peer",
                        "update that peer if it has hundreds of groups, or " + SENDER);
            case INTRODUCTION_RATE ->
                new Text(
                        "left out an introduction for groups",
                        "introductions per second",
                        "add a bootstrap peer, or " + raise("sendPerSecond"));
            case REFERENCE_QUOTA ->
                new Text(
                        "withheld a packet from a peer that runs SRP's reference implementation",
                        "packets per minute at that peer",
                        "publish more slowly if that peer must receive every packet at once");
            case SEND_QUEUE,
                    UNICAST_WAIT,
                    OUTBOX,
                    CACHE,
                    UNCONFIRMED_EVICTED,
                    UNCONFIRMED_EXPIRED,
                    TRACKED_PUBLICATIONS,
                    REASSEMBLY,
                    REPAIRS,
                    CLOCK_SKEW -> textOfMessageLimit(limit);
        };
    }

    /** Describes the limits on queued and cached messages. */
    private static Text textOfMessageLimit(SrpLimit limit) {
        return switch (limit) {
            case SEND_QUEUE ->
                new Text(
                        "dropped a datagram from the send queue for groups",
                        "datagrams, of which one peer gets a share",
                        SLOWER + ", or " + raise("sendQueue"));
            case UNICAST_WAIT -> new Text("dropped a group's message to one peer", "ms in the send queue", SLOWER);
            case OUTBOX -> new Text("refused to publish a group message", "unsent packets", SLOWER);
            case CACHE ->
                new Text(
                        "evicted a packet from the cache for groups, or did not admit it",
                        "bytes",
                        "if members return after a long absence, " + raise("cacheBytes"));
            case UNCONFIRMED_EVICTED ->
                new Text(
                        "evicted an own group message that no other peer was known to hold",
                        "bytes in the cache",
                        "wait for a holder before publishing more, or " + raise("cacheBytes"));
            case UNCONFIRMED_EXPIRED ->
                new Text(
                        "discarded an own group message that no other peer was known to hold",
                        "ms for its lifetime",
                        "publish when a peer is connected, or with a longer lifetime");
            case TRACKED_PUBLICATIONS ->
                new Text(
                        "stopped looking for the holders of an own group message",
                        "unconfirmed messages",
                        "wait for a holder before publishing more");
            case REASSEMBLY ->
                new Text(
                        "dropped a fragment of a group message",
                        "incomplete messages",
                        "send fewer large messages at once");
            case REPAIRS ->
                new Text(
                        "postponed the repair of missed group messages",
                        "pending repairs",
                        "no action is needed, because the next comparison repeats it");
            case CLOCK_SKEW ->
                new Text(
                        "withheld a group message as expired",
                        "ms of difference between clocks",
                        "check the clocks of this machine and of the message's author");
            default -> throw new IllegalArgumentException(limit + " is not a limit on messages");
        };
    }
}

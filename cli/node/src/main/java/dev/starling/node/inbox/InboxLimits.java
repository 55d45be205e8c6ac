package dev.starling.node.inbox;

import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.LimitLog;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.node.host.ContactNetwork;
import dev.starling.peer.World;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The limits of an inbox, and the reports of their refusals and evictions. Thread-safe. */
final class InboxLimits {
    static final int TRANSFERS_PER_SENDER_MAX = 4;
    static final int STREAMS_PER_SENDER_MAX = 16;
    static final int PARTIALS_PER_SENDER_MAX = 16;

    static final Limit TRANSFERS = new Limit(
            "inbox-transfers-of-sender",
            "postponed a transfer",
            TRANSFERS_PER_SENDER_MAX + " concurrent transfers of one sender",
            "the sender tries again by itself");
    static final Limit STREAMS = new Limit(
            "inbox-streams-of-sender",
            "reset a stream to the inbox",
            STREAMS_PER_SENDER_MAX + " streams of one sender",
            "the sender should run fewer transfers at once");
    static final Limit PARTIALS = new Limit(
            "inbox-partials-of-sender",
            "removed an unfinished transfer",
            PARTIALS_PER_SENDER_MAX + " unfinished transfers of one sender",
            "that transfer starts from the beginning if it is sent again");

    private final World world;
    private final Consumer<String> notes;
    /** The log that is used while this process has no peer, because another process is the profile's host. */
    private final LimitLog own = ProblemLog.silent().limits();

    private volatile @Nullable ContactNetwork network;

    InboxLimits(World world, Consumer<String> notes) {
        this.world = world;
        this.notes = notes;
    }

    static Limit size(String effect, long bytesMax) {
        return new Limit(
                "inbox-size",
                effect,
                SizeText.of((double) bytesMax) + " in the inbox",
                "move files out of it, or raise the limit with 'starling up --inbox-limit SIZE'");
    }

    /** Counts later events in the status of a network's peer. */
    void countIn(ContactNetwork served) {
        network = served;
    }

    void report(Limit limit) {
        Optional.ofNullable(network)
                .flatMap(ContactNetwork::limits)
                .orElse(own)
                .reached(limit, 1, world.elapsed().toNanos(), notes);
    }
}

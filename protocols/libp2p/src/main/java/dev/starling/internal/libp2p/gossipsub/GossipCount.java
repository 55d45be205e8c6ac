package dev.starling.internal.libp2p.gossipsub;

import java.util.Locale;

/**
 * A counter of a {@link GossipMachine}. The first constants count normal activity; the rest count input that was
 * rejected or dropped.
 */
public enum GossipCount {
    /** Messages that this host has published. */
    PUBLISHED,
    /** New messages received from other peers. */
    RECEIVED,
    /** Messages delivered to local subscribers. */
    DELIVERED,
    /** RPCs sent, counted once per recipient. */
    SENT,
    /** The total size of the RPCs sent. */
    SENT_BYTES,
    /** Copies of messages forwarded. */
    FORWARDED,
    /** Received copies of messages that had already been seen. */
    DUPLICATES,
    IHAVE_SENT,
    IHAVE_RECEIVED,
    IWANT_SENT,
    IWANT_RECEIVED,
    /** Messages sent in response to IWANT. */
    IWANT_ANSWERED,
    IDONTWANT_SENT,
    IDONTWANT_RECEIVED,
    /** Copies that were not sent because the peer had sent IDONTWANT. */
    IDONTWANT_HEEDED,
    GRAFT_SENT,
    GRAFT_RECEIVED,
    PRUNE_SENT,
    PRUNE_RECEIVED,
    /** Peers with which the test extension was negotiated. */
    TEST_EXTENSION,

    /** RPCs that could not be decoded. */
    MALFORMED(true),
    /** RPCs or messages that exceeded the size limit. */
    TOO_LONG(true),
    /** Entries that exceeded a limit on their total number, or on their number per RPC or per heartbeat. */
    TOO_MANY(true),
    /** RPCs from a peer whose score is below the graylist threshold. */
    GRAYLISTED(true),
    /** Gossip from a peer whose score is below the gossip threshold. */
    GOSSIP_OF_LOW_SCORE(true),
    /** Subscriptions beyond the limit per peer, to topics that this host has not joined. */
    SUBSCRIPTIONS_FULL(true),
    /** Messages for a topic that this host has not joined. */
    FOREIGN_TOPIC(true),
    /** Messages that lack the signature fields that the policy requires. */
    UNSIGNED(true),
    /** Messages that contain signature fields that the policy forbids. */
    SIGNED_THOUGH_UNWANTED(true),
    /** Messages whose signature is not the author's. */
    BAD_SIGNATURE(true),
    /** Messages that name this host as their author but are not in its seen cache. */
    NOT_OURS(true),
    /** Messages that are older than one that their author published minutes ago. */
    REPLAYED(true),
    /** Messages that a validator has rejected. */
    REJECTED(true),
    /** Messages that a validator has ignored. */
    IGNORED(true),
    /** Messages dropped because the validation queue was full, or because the validator had stalled. */
    UNJUDGED(true),
    /** IWANT requests beyond the retransmission limit for one message. */
    ASKED_TOO_OFTEN(true),
    /** GRAFTs received before the backoff had expired. */
    GRAFT_TOO_EARLY(true),
    /** GRAFTs answered with PRUNE for another reason. */
    GRAFT_REFUSED(true),
    /** Messages that a peer advertised with IHAVE but did not deliver in time. */
    PROMISE_BROKEN(true),
    /** Peer exchange lists ignored because the sender is not trusted and its score is too low. */
    EXCHANGE_UNTRUSTED(true),
    /** Peers listed in a PRUNE without a valid signed peer record. */
    EXCHANGE_UNPROVEN(true);

    private final boolean refusal;

    GossipCount() {
        this(false);
    }

    GossipCount(boolean refusal) {
        this.refusal = refusal;
    }

    /** Returns whether this counter counts rejected or dropped input. */
    public boolean isRefusal() {
        return refusal;
    }

    /** Returns the counter's name, in lower case with dashes. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

package dev.starling.gossipsub;

import java.util.Locale;

/** What a {@link GossipMachine} counts; the first ones are its work, the others what it has refused or left out. */
public enum GossipCount {
    /** Messages that this host has published. */
    PUBLISHED,
    /** New ones from others. */
    RECEIVED,
    /** Handed to whoever has subscribed here. */
    DELIVERED,
    /** RPCs, each as often as it had receivers. */
    SENT,
    /** What they weigh. */
    SENT_BYTES,
    /** Copies passed on. */
    FORWARDED,
    /** Copies of what was there already. */
    DUPLICATES,
    IHAVE_SENT,
    IHAVE_RECEIVED,
    IWANT_SENT,
    IWANT_RECEIVED,
    /** Messages sent to those who asked for them. */
    IWANT_ANSWERED,
    IDONTWANT_SENT,
    IDONTWANT_RECEIVED,
    /** Copies that were spared, since the other side had said that it has the message. */
    IDONTWANT_HEEDED,
    GRAFT_SENT,
    GRAFT_RECEIVED,
    PRUNE_SENT,
    PRUNE_RECEIVED,
    /** Both sides speak the extension that exists for tests. */
    TEST_EXTENSION,

    /** What came is no RPC. */
    MALFORMED(true),
    /** Longer than is taken. */
    TOO_LONG(true),
    /** More entries of a kind than are taken at once, or in a heartbeat. */
    TOO_MANY(true),
    /** Everything of a peer whose score is below the last threshold. */
    GRAYLISTED(true),
    /** Gossip of a peer whose score is low. */
    GOSSIP_OF_LOW_SCORE(true),
    /** Somebody has subscribed to more than is remembered. */
    SUBSCRIPTIONS_FULL(true),
    /** A message of a topic that nobody here has joined. */
    FOREIGN_TOPIC(true),
    /** Messages without what the policy wants. */
    UNSIGNED(true),
    /** Messages with what the policy forbids. */
    SIGNED_THOUGH_UNWANTED(true),
    /** The signature is not the author's. */
    BAD_SIGNATURE(true),
    /** Our own message, which somebody else claims to have got from elsewhere before we know it. */
    NOT_OURS(true),
    /** Older than what its author has published minutes ago. */
    REPLAYED(true),
    /** A validator has said so. */
    REJECTED(true),
    /** Likewise. */
    IGNORED(true),
    /** Too many wait for a validator. */
    UNJUDGED(true),
    /** Asked for a message again and again. */
    ASKED_TOO_OFTEN(true),
    /** GRAFT before the back-off was over. */
    GRAFT_TOO_EARLY(true),
    /** GRAFT that was answered with PRUNE for another reason. */
    GRAFT_REFUSED(true),
    /** Said to have a message, and did not send it. */
    PROMISE_BROKEN(true),
    /** Peers named in a PRUNE of somebody whose word does not count for that. */
    EXCHANGE_UNTRUSTED(true),
    /** A peer named in a PRUNE without a signed record that holds. */
    EXCHANGE_UNPROVEN(true);

    private final boolean refusal;

    GossipCount() {
        this(false);
    }

    GossipCount(boolean refusal) {
        this.refusal = refusal;
    }

    /** Whether something was refused or left out. */
    public boolean isRefusal() {
        return refusal;
    }

    /** Lower case with dashes. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

package dev.starling.peer;

import dev.starling.core.Bytes;
import dev.starling.srp.ClusterKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A group of the Stream Relay Protocol, joined by one peer. Handlers run one message at a time, each subscription with a
 * bounded queue of its own, and may block through this package's types. Subscribe right after joining: only in the first second
 * does a message that no handler has had wait for one.
 */
public interface Cluster {
    /** The ids and keys. */
    ClusterKeys keys();

    /** Publishes under the event name "message", signed. */
    default Publication publish(byte[] message) {
        return publish(PublishOptions.DEFAULT, message);
    }

    /** Publishes UTF-8 text under the event name "message", signed. */
    default Publication publish(String message) {
        return publish(Bytes.utf8(message).shared());
    }

    /**
     * Seals the message for the group, cuts it into fragments where it is larger than 864 bytes, and multicasts it.
     *
     * @throws PeerException with TOO_LARGE beyond {@link dev.starling.srp.SrpConfig}'s limit of fragments, or CLOSED
     */
    Publication publish(PublishOptions options, byte[] message);

    /** Every message of the group, in order of arrival; with a store, first those that no handler of an earlier life has had. */
    Subscription subscribe(Consumer<Message> handler);

    /** The messages of one event name. */
    Subscription subscribe(String event, Consumer<Message> handler);

    /**
     * Every message of the group in causal order: none before the one that it follows ({@link PublishOptions#after}), which is asked for
     * meanwhile.
     *
     * @param patience after which, or an eighth of it later, a message comes without its predecessor, which may have expired; so does the oldest when 4,096 wait, or 32 MiB
     */
    default Subscription subscribeInOrder(Duration patience, Consumer<Message> handler) {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this group has no causal order");
    }

    /**
     * A message of the group by its id: from the own cache, or else from neighbours, who are asked for some seconds. One that comes is delivered
     * to the subscriptions as well. Stays pending while nobody has it.
     *
     * @throws IllegalArgumentException when the id has not 32 bytes
     */
    default Pending<Message> fetch(Bytes packetId) {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this group cannot be asked for a message");
    }

    /**
     * Tells some members of a strict group the keys with which it goes on without the others. The message lives for seven days; join the next
     * group yourself, and keep its {@link ClusterKeys#sharedKey()} as you have kept this one's.
     *
     * @param next from a secret that nobody can guess
     * @param members their Ed25519 keys, as {@link Message#signer()} has them; at most 10,000
     * @throws IllegalArgumentException when a group is not strict, or a key is none
     */
    default Publication rotate(ClusterKeys next, Collection<Bytes> members) {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this group cannot change its keys");
    }

    /**
     * The keys of the next group, whenever the member with this Ed25519 key tells them to this peer; others' word is not taken.
     * Also those from before this call that no handler has had, of the last sixteen.
     *
     * @throws IllegalArgumentException when this group is not strict
     */
    default Subscription onRotation(Bytes owner, Consumer<ClusterKeys> handler) {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this group cannot change its keys");
    }

    /**
     * Sends to one known peer, directly or by its proxy; unreliable. Nothing is sent again, and one lost packet of a kilobyte loses the
     * whole message: publish what is large.
     *
     * @param peerId 32 bytes
     * @return resolves to true when the packets have left, which takes as long as the path does; to false when the peer is not known or goes
     *     meanwhile, or 2 MB wait for it already
     */
    Pending<Boolean> stream(Bytes peerId, String event, byte[] message);

    /** Messages sent to this peer alone. */
    Subscription onStream(Consumer<StreamMessage> handler);

    /** Asks all peers a question (a JSON object in ASCII); answers come until the subscription is closed. */
    Subscription query(String json, Consumer<Answer> handler);

    /** Answers questions; empty leaves it to others. */
    Subscription onQuery(Function<Question, Optional<byte[]>> handler);

    /** Ids of the peers of this group that are known now, sorted. */
    List<Bytes> peers();

    /** Leaves the group. */
    void leave();
}

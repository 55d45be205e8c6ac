package dev.starling.peer;

import dev.starling.core.Bytes;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A group of the Stream Relay Protocol (SRP) that this peer has joined with {@link Peer#joinGroup(String, String)}.
 * Members publish messages that are encrypted with the group's key. Other peers cache and forward them, so members that
 * are offline can receive them later.
 *
 * <p>Each subscription calls its handler on its own thread, one message at a time, so the handler may block. However late
 * it starts and however slow it is, it gets the messages in the peer's cache that no handler has read. If it falls 16 MiB
 * further behind than the cache reaches, it {@linkplain Subscription#onFailure fails}.
 *
 * <p>This type is thread-safe, and its methods do not block unless stated. Methods that send throw a
 * {@link PeerException} with {@code CLOSED} if the peer is closed or the keys were {@linkplain #rotate rotated}, or with
 * {@code BUSY} if its command queue is full.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface PeerGroup extends AutoCloseable {
    /** Returns the ids and keys of this group. */
    GroupKeys keys();

    /** Publishes a signed message with the event name "message". See {@link #publish(PublishOptions, byte[])}. */
    default Publication publish(byte[] message) {
        return publish(PublishOptions.DEFAULT, message);
    }

    /**
     * Publishes text in UTF-8 as a signed message with the event name "message". See
     * {@link #publish(PublishOptions, byte[])}.
     */
    default Publication publish(String message) {
        return publish(Bytes.utf8(message).backingArray());
    }

    /**
     * Encrypts a message for the group and multicasts it. A message larger than 811 bytes is fragmented. This peer's
     * own subscriptions do not receive it. This method only queues the message, and {@link Peer#close} waits briefly until
     * another peer holds it. Use {@link Publication#awaitHolders} to learn the outcome.
     *
     * @return a handle for tracking the storage and replication of the message
     * @throws PeerException with {@code TOO_LARGE} if the message exceeds the fragment limit of
     *     {@link dev.starling.config.SrpConfig}, which is about 1 MB by default, with {@code BUSY} while 8,192 packets of
     *     earlier messages wait to be sent, or with {@code CLOSED}
     */
    Publication publish(PublishOptions options, byte[] message);

    /**
     * Subscribes to all messages of the group, in order of arrival. The handler first receives the cached messages
     * that no handler has read, including those of earlier runs if the peer has a {@link PeerStore}.
     */
    Subscription subscribe(Consumer<Message> handler);

    /**
     * Subscribes like {@link #subscribe(Consumer)}, but only to messages with the given
     * {@linkplain PublishOptions#event(String) event name}.
     */
    Subscription subscribe(String event, Consumer<Message> handler);

    /**
     * Subscribes to all messages of the group in causal order, so that each message is delivered after its
     * {@linkplain PublishOptions#after(Bytes) predecessor}. The peer requests missing predecessors from its neighbours.
     * If 4,096 messages or 32 MiB are waiting, the oldest is delivered early.
     *
     * @param timeout the time after which a message is delivered without its predecessor, which may have expired; the
     *     actual delay can be one eighth longer
     * @throws IllegalArgumentException if that time is less than 10 ms
     */
    Subscription subscribeInOrder(Duration timeout, Consumer<Message> handler);

    /**
     * Retrieves a message of this group by its id. If it is not in the local cache, the peer requests it from its
     * neighbours for a few seconds, and also delivers it to the subscriptions when it arrives.
     *
     * @return a result that remains pending if no peer has the message. It fails with {@code CLOSED} when the group is
     *     left, or with {@code BUSY} when 4,096 later fetches are pending
     * @throws IllegalArgumentException if the id is not 32 bytes long
     */
    Pending<Message> fetch(Bytes packetId);

    /**
     * Rotates the keys of this group by sending the keys of a successor group to
     * selected members, which excludes all others. The members receive them through {@link #onRotation}. This
     * peer renews the message for members that are away, also after a restart if it has a {@link PeerStore}, and from now
     * on sends nothing else in this group. The caller must join the successor group itself, and persist its
     * {@link GroupKeys#clusterId()} and {@link GroupKeys#sharedKey()}.
     *
     * @param next the keys of the successor group, derived from an unguessable secret
     * @param members the Ed25519 public keys of at most 10,000 members, as returned by {@link Message#signer()}
     * @throws IllegalArgumentException if either group has the reference's format, both have the same key, or the member list is too
     *     long or contains an invalid key
     */
    Publication rotate(GroupKeys next, Collection<Bytes> members);

    /**
     * Subscribes to the key rotations that {@code owner} addresses to this peer. Rotations by other members are
     * ignored. The handler also receives the earlier rotations that no handler has processed, and each only once. After
     * a rotation, this peer sends nothing more in this group.
     *
     * <p>From this call on, and in later runs if it has a {@link PeerStore}, the peer holds its messages in this group after each start and
     * outage until it has got what its neighbours have cached. If that includes a rotation, the held messages are not sent, and their
     * {@link Publication}s fail with {@code CLOSED}. Call this method before publishing.
     *
     * @param owner the Ed25519 public key of the member that may rotate the keys
     * @throws IllegalArgumentException if this group has the reference's format, or {@code owner} is not a valid key
     */
    Subscription onRotation(Bytes owner, Consumer<GroupKeys> handler);

    /**
     * Sends an unreliable unicast message to one known peer, directly or through its proxy.
     * Nothing is retransmitted, and the loss of any packet of about 1 kB loses the
     * whole message, so publish large messages instead. A message of one packet is dropped and counted as {@code rejected.stale} once it
     * has waited 500 ms for the path.
     *
     * @param peerId the recipient's 32-byte SRP id, as returned by {@link Peer#srpId()}
     * @param event the event name
     * @return a result that becomes true when all packets have been sent at the pace of the path. It becomes false if
     *     the message has waited too long, or the peer is unknown, disconnects in the meantime, or already has 2 MB queued
     */
    Pending<Boolean> sendUnicast(Bytes peerId, String event, byte[] message);

    /** Subscribes to the unicast messages that other members send to this peer with {@link #sendUnicast}. */
    Subscription onUnicast(Consumer<StreamMessage> handler);

    /**
     * Sends a query to the members and passes their responses to {@code handler} until the subscription is closed. In
     * the reference's format, any peer can read both, and respond.
     *
     * @param json the query, a JSON object in ASCII
     * @throws PeerException with {@code TOO_LARGE} if the query exceeds 543 bytes, or 1,024 in the reference's format, or
     *     with {@code CLOSED} or {@code BUSY}
     */
    Subscription query(String json, Consumer<GroupResponse> handler);

    /**
     * Registers a handler for the queries of other members. The handler returns a response, or empty to send no response.
     */
    Subscription onQuery(Function<GroupQuery, Optional<byte[]>> handler);

    /**
     * Returns the sorted SRP ids of the currently known members of this group. Blocks briefly while it consults the
     * event loop.
     */
    List<Bytes> peers();

    /** Leaves the group and closes all its subscriptions. The peer continues to send the messages that it has published. */
    void leave();

    /**
     * Waits like {@link Peer#close} until other peers hold this peer's group messages, and then {@linkplain #leave leaves} the
     * group.
     */
    @Override
    default void close() {
        leave();
    }
}

package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.srp.cache.PacketLifetime;
import dev.starling.internal.srp.group.EventSignature;
import dev.starling.internal.srp.group.GroupCipher;
import dev.starling.internal.srp.group.StrictGroupCipher;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Publishes local messages. A message is signed, encrypted, fragmented and cached immediately. It is multicast once the
 * NAT type is known and a peer is connected, at the rate that the send queue accepts.
 */
final class Publisher {
    private static final int ID_LENGTH = 32;

    /** The maximum number of packets that wait for a connection or for send capacity. */
    static final int OUTBOX_MAX = 8192;

    /** The interval at which waiting packets move to the send queue. */
    private static final long SEND_INTERVAL_NS = 4 * MS;

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final Multicast multicast;
    private final PublishHandler publishHandler;
    private final SyncPushQueue pushQueue;
    /**
     * The queue of single-packet messages. It alternates with the fragment queue, so a short message does not wait
     * behind a file.
     */
    private final Deque<Bytes> singles = new ArrayDeque<>(0);

    private final Deque<Bytes> fragments = new ArrayDeque<>(0);
    /** The packets that wait for a {@link RotationInquiry}, oldest first. */
    private final Deque<Bytes> held = new ArrayDeque<>(0);

    private boolean singleWasLast;
    // This set is never iterated.
    private final Set<Bytes> unsent = new HashSet<>();
    private long nextNs = Env.NEVER;

    Publisher(
            SrpContext context,
            PingHandler pingHandler,
            Multicast multicast,
            PublishHandler publishHandler,
            SyncPushQueue pushQueue) {
        this.context = context;
        this.pingHandler = pingHandler;
        this.multicast = multicast;
        this.publishHandler = publishHandler;
        this.pushQueue = pushQueue;
    }

    /** Returns the number of local packets that wait for a connection or for send capacity. */
    int waiting() {
        return singles.size() + fragments.size();
    }

    /** Returns the number of local packets that have not been sent, including the held ones. */
    int unsent() {
        return waiting() + held.size();
    }

    /** Returns the held packets to the front of their queues. */
    void release() {
        while (!held.isEmpty()) {
            Bytes id = held.removeLast();
            SrpPacket packet = context.cache.get(id);
            if (packet == null) {
                unsent.remove(id);
            } else {
                (packet.index() < 0 ? singles : fragments).addFirst(id);
            }
        }
        wake();
    }

    /** Returns whether the packet has not been sent yet. */
    boolean isUnsent(Bytes packetId) {
        return unsent.contains(packetId);
    }

    /** Encrypts and caches a message. Returns its packet ids, or null after emitting a failure event. */
    @Nullable
    List<Bytes> publish(SrpCommand.Publish command) {
        if (context.rotations.refuses(JoinedGroups.idOf(command.keys()), command.event())) {
            fail(command.token(), ReplicationTracker.ROTATED);
            return null;
        }
        long packets = packetsOf(command.keys(), command.message().length());
        if (packets > context.config.limits().fragments()) {
            fail(
                    command.token(),
                    "a message of " + command.message().length() + " bytes takes more than "
                            + context.config.limits().fragments() + " fragments; publish smaller ones");
            return null;
        }
        Bytes after = command.after() == null ? SrpPacket.UNSET : command.after();
        if (after.length() != ID_LENGTH && !after.equals(SrpPacket.UNSET)) {
            fail(command.token(), "the id of the preceding message must have 32 bytes, not " + after.length());
            return null;
        }
        if (unsent() + packets > OUTBOX_MAX) {
            context.reached(SrpLimit.OUTBOX, OUTBOX_MAX);
            fail(command.token(), "the send queue is full with " + unsent() + " packets; publish again later");
            return null;
        }
        publishHandler.learnComposed(after);
        Bytes link = context.composed.linkTo(after, context.now());
        SrpPacket.Builder template = SrpPacket.of(SrpType.PUBLISH)
                .clusterId(command.keys().clusterId())
                .subclusterId(command.keys().subclusterId())
                .previousId(link)
                .usr3(link.equals(after) ? SrpPacket.UNSET : after)
                .clock(clockAfter(after, link))
                .ttlMs(PacketLifetime.granted(command.ttlMs()));
        Bytes sealed = seal(context, template, command.keys(), command.event(), after, command.message());
        List<Bytes> ids = new ArrayList<>();
        List<SrpPacket> cut =
                Fragments.split(template.build(), sealed, context.epochMs(), Fragments.distinctMeta(sealed));
        context.learnComposedIds(cut.getFirst(), sealed);
        for (SrpPacket packet : cut) {
            ids.add(packet.packetId());
            publishHandler.store(packet, null);
            context.cache.markPublished(packet.packetId());
            context.cache.markSpreading(packet.packetId());
            (cut.size() == 1 ? singles : fragments).add(packet.packetId());
            unsent.add(packet.packetId());
        }
        context.emit(new SrpEvent.Published(command.token(), ids));
        nextNs = context.now();
        return ids;
    }

    private void fail(long token, String reason) {
        context.emit(new SrpEvent.Failed(token, reason));
    }

    /** Returns the number of packets of a message, including its head. */
    static int packetsOf(ClusterKeys keys, int messageBytes) {
        int parts = (int) Math.ceilDiv((long) messageBytes + encryptionOverhead(keys), SrpPacket.MESSAGE_MAX);
        return parts == 1 ? 1 : 1 + parts;
    }

    static int encryptionOverhead(ClusterKeys keys) {
        return keys.isStrict() ? StrictGroupCipher.OVERHEAD : GroupCipher.OVERHEAD;
    }

    /**
     * Signs and encrypts a publication or a unicast. In the reference's format, the event hash, signer and signature go
     * into the packet's user fields (§13). In a strict group they are encrypted with the message (§19).
     *
     * @param about the id of the preceding message, or of the single recipient
     */
    static Bytes seal(
            SrpContext context,
            SrpPacket.Builder packet,
            ClusterKeys keys,
            @Nullable String event,
            Bytes about,
            Bytes message) {
        Bytes eventHash = event == null ? SrpPacket.UNSET : EventSignature.eventHash(event);
        return switch (context.groups.of(keys)) {
            case JoinedGroups.Reference(GroupCipher cipher) -> {
                if (event != null) {
                    Identity identity = context.setup.identity();
                    packet.usr1(eventHash).usr2(identity.publicKey()).sig(EventSignature.sign(identity, message));
                }
                yield Bytes.wrap(cipher.seal(message.backingArray(), context.random()));
            }
            case StrictGroup strict -> {
                SrpPacket frame = packet.build();
                yield frame.type() == SrpType.STREAM
                        ? strict.sealUnicast(context, eventHash, about, message)
                        : strict.sealPublication(context, frame.ttlMs(), eventHash, about, message);
            }
        };
    }

    /** Returns a clock that is one more than the predecessor's, or higher than those of its other successors (§2). */
    private long clockAfter(Bytes after, Bytes link) {
        if (!SrpPacket.isSet(after)) {
            return 1;
        }
        SrpPacket predecessor = context.cache.get(after);
        long clock = predecessor == null ? 0 : predecessor.clock();
        long highest = -1;
        for (SrpPacket sibling : context.cache.successors(link)) {
            highest = Math.max(highest, sibling.clock());
        }
        return SrpCodec.clock(highest < 0 ? clock + 1 : Math.max(clock, highest) + 2);
    }

    long deadlineNs() {
        return nextNs;
    }

    /** Resumes sending after the connectivity has changed. */
    void wake() {
        if (waiting() > 0) {
            nextNs = context.now();
        }
    }

    /** Resumes sending if it had stopped because every connected peer was silent. */
    void heard() {
        if (nextNs == Env.NEVER) {
            wake();
        }
    }

    void tick() {
        if (context.now() < nextNs) {
            return;
        }
        nextNs = Env.NEVER;
        if (!context.ready() || !context.peers.anyDirect(pingHandler::alive)) {
            return;
        }
        // If no peer can take more, as on a slow link, the remaining packets wait.
        while (!context.isRateLimited()) {
            boolean single = !singles.isEmpty() && multicast.hasCapacity(SendClass.PUBLISH);
            boolean fragment = !fragments.isEmpty() && multicast.hasCapacity(SendClass.FRAGMENT);
            if (!single && !fragment) {
                break;
            }
            singleWasLast = !fragment || (single && !singleWasLast);
            send((singleWasLast ? singles : fragments).remove());
        }
        if (waiting() > 0) {
            nextNs = context.now() + SEND_INTERVAL_NS;
        }
    }

    /**
     * Sends a last burst of packets before shutdown. The rest remain in the cache and thus in the state folder, if
     * there is one.
     */
    void finish() {
        for (int i = 0; i < SrpContext.LAST_BURST && context.ready() && waiting() > 0; i++) {
            send((singles.isEmpty() ? fragments : singles).remove());
        }
    }

    private void send(Bytes id) {
        SrpPacket packet = context.cache.forSending(id, context.now());
        if (packet != null && context.rotations.holds(packet)) {
            held.add(id);
            return;
        }
        unsent.remove(id);
        if (packet != null) {
            List<KnownPeer> targets = multicast.firstTargets(packet);
            multicast.sendTo(packet, targets);
            targets.forEach(peer -> pushQueue.published(peer, id));
        }
    }
}

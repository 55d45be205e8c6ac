package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.srp.cache.PacketLifetime;
import dev.starling.internal.srp.group.EventSignature;
import dev.starling.internal.srp.group.GroupCipher;
import dev.starling.internal.srp.group.StrictGroupCipher;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decrypts the messages of joined groups and delivers them to the application. Verifying takes far longer
 * than relaying, so it is deferred until the packet has been relayed, and only a few messages are decrypted between two
 * socket polls. If the queue is full, the oldest message is decrypted immediately, so no message is dropped.
 */
final class DeliveryQueue {
    private static final int AT_ONCE = 8;
    private static final int WAITING_MAX = 4096;
    private static final long WAITING_BYTES_MAX = 8_000_000;

    /**
     * The time for which a delivered id is remembered. It exceeds the time for which a copy is cached or marked as
     * seen, and each replay extends it.
     */
    private static final long DELIVERED_NS = 3 * PacketLifetime.MAX_MS * 1_000_000L;

    private static final int DELIVERED_MAX = 16_384;

    /**
     * A complete encrypted message.
     *
     * @param packet its only packet or its head
     */
    record EncryptedMessage(JoinedGroups.Group group, SrpPacket packet, Bytes message, long hops) {}

    private final SrpContext context;
    private final Deque<EncryptedMessage> waiting = new ArrayDeque<>(0);
    /**
     * The ids of delivered messages. Hours later a copy may be cached and relayed again, but it is not delivered again.
     */
    private final ExpiringMap<Bytes, Boolean> delivered = new ExpiringMap<>(DELIVERED_MAX);

    private long bytes;
    private long sinceNs;

    DeliveryQueue(SrpContext context) {
        this.context = context;
    }

    void add(EncryptedMessage sealed) {
        waiting.add(sealed);
        bytes += sealed.message().length();
        sinceNs = context.now();
        while (waiting.size() > WAITING_MAX || bytes > WAITING_BYTES_MAX) {
            deliverOldest();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    long deadlineNs() {
        return Math.min(waiting.isEmpty() ? Env.NEVER : sinceNs, context.expired.deadlineNs());
    }

    void tick() {
        context.expired.tick(context.now(), context.epochMs());
        for (int i = 0; i < AT_ONCE && !waiting.isEmpty(); i++) {
            deliverOldest();
        }
    }

    /** Decrypts and delivers all queued messages, for example before shutdown. */
    void finish() {
        while (!waiting.isEmpty()) {
            deliverOldest();
        }
    }

    private void deliverOldest() {
        EncryptedMessage next = waiting.remove();
        bytes -= next.message().length();
        SrpPacket packet = next.packet();
        long rememberedNs = context.now() + DELIVERED_NS + PacketLifetime.beyondUsualNs(packet.ttlMs());
        if (delivered.extend(packet.packetId(), rememberedNs, context.now())) {
            context.reject(SrpRejection.DUPLICATE);
            return;
        }
        SrpEvent.Delivered event = decrypt(next, /* once= */ true);
        if (event != null) {
            delivered.put(packet.packetId(), Boolean.TRUE, rememberedNs);
            context.cache.markProcessed(packet.packetId());
            context.learnComposedIds(packet, next.message());
            context.counters.delivered();
            context.emit(event);
        }
    }

    /** Visits the remembered ids of delivered messages. */
    void delivered(Consumer<Bytes> visitor) {
        delivered.forEach(context.now(), (id, yes) -> visitor.accept(id));
    }

    boolean wasDelivered(Bytes packetId) {
        return delivered.contains(packetId, context.now());
    }

    /**
     * Decrypts a message. Returns null and counts a rejection if that fails.
     *
     * @param once whether a message of a strict group must be unexpired and not a replay
     */
    SrpEvent.@Nullable Delivered decrypt(EncryptedMessage sealed, boolean once) {
        return switch (sealed.group()) {
            case JoinedGroups.Reference(GroupCipher cipher) -> decryptReference(cipher, sealed);
            case StrictGroup strict -> decryptStrict(strict, sealed, once);
        };
    }

    private SrpEvent.@Nullable Delivered decryptReference(GroupCipher cipher, EncryptedMessage sealed) {
        byte[] plain = cipher.open(sealed.message().backingArray());
        if (plain == null) {
            context.reject(SrpRejection.UNSEALABLE);
            return null;
        }
        SrpPacket packet = sealed.packet();
        Bytes message = Bytes.wrap(plain);
        Bytes signer = claimedSigner(packet, message);
        return event(sealed, context.followedBy(packet), packet.usr1(), signer, /* verified= */ false, message);
    }

    /** Returns the signer of a message in the reference's format, unless even its partial signature is invalid (§13). */
    static Bytes claimedSigner(SrpPacket packet, Bytes message) {
        return EventSignature.verify(packet.usr2(), packet.sig(), message) ? packet.usr2() : SrpPacket.UNSET;
    }

    private SrpEvent.@Nullable Delivered decryptStrict(StrictGroup strict, EncryptedMessage sealed, boolean once) {
        StrictGroupCipher.SignedContent signed = strict.open(StrictGroupCipher.Kind.PUBLICATION, sealed.message());
        if (signed == null) {
            context.reject(SrpRejection.UNSEALABLE);
            return null;
        }
        StrictGroupCipher.Content content = signed.content();
        SrpEvent.Delivered event = event(
                sealed,
                field(content.about()),
                field(content.eventHash()),
                signed.author(),
                /* verified= */ true,
                content.payload());
        if (!once || strict.admit(context, signed, () -> retry(sealed))) {
            return event;
        }
        if (strict.isWithheld(context, signed)) {
            context.emit(new SrpEvent.Withheld(event));
        } else {
            context.cache.markProcessed(sealed.packet().packetId());
        }
        return null;
    }

    /** Queues a withheld message again if its group is joined, even if this peer has left it in the meantime. */
    private void retry(EncryptedMessage sealed) {
        JoinedGroups.Group group = context.groups.get(sealed.packet());
        if (group != null) {
            add(new EncryptedMessage(group, sealed.packet(), sealed.message(), sealed.hops()));
        }
    }

    /** Converts a field of a strict message to packet form, in which an all-zero value is {@link SrpPacket#UNSET}. */
    static Bytes field(Bytes value) {
        return value.isZero() ? SrpPacket.UNSET : value;
    }

    private static SrpEvent.Delivered event(
            EncryptedMessage sealed, Bytes previousId, Bytes eventHash, Bytes signer, boolean verified, Bytes message) {
        SrpPacket packet = sealed.packet();
        return new SrpEvent.Delivered(
                packet.clusterId(),
                packet.subclusterId(),
                packet.packetId(),
                previousId,
                packet.nextId(),
                eventHash,
                signer,
                verified,
                sealed.hops(),
                packet.clock(),
                message);
    }
}

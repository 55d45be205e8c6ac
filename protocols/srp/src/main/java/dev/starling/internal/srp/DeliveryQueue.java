package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.util.Precomputation;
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
 * socket polls. If the queue is full, the oldest message is decrypted immediately, so no message is dropped. The driver may
 * have the waiting messages decrypted on other threads, which does not change their order.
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

    /** The result of a message's cryptography, which depends on no state of the peer. */
    private sealed interface Opened {
        record Invalid() implements Opened {}

        record Reference(Bytes message, Bytes signer) implements Opened {}

        record Strict(StrictGroup group, StrictGroupCipher.SignedContent signed) implements Opened {}
    }

    private record Waiting(EncryptedMessage sealed, Precomputation<Opened> opened) {}

    private final SrpContext context;
    private final Deque<Waiting> waiting = new ArrayDeque<>(0);
    /**
     * The ids of delivered messages. Hours later a copy may be cached and relayed again, but it is not delivered again.
     */
    private final ExpiringMap<Bytes, Boolean> delivered = new ExpiringMap<>(DELIVERED_MAX);

    private Consumer<Precomputation<?>> precomputer = work -> {};
    private long bytes;
    private long sinceNs;

    DeliveryQueue(SrpContext context) {
        this.context = context;
    }

    void setPrecomputer(Consumer<Precomputation<?>> value) {
        precomputer = value;
    }

    void add(EncryptedMessage sealed) {
        Precomputation<Opened> opened = new Precomputation<>(sealed.message().length(), () -> open(sealed));
        waiting.add(new Waiting(sealed, opened));
        if (!wasDelivered(sealed.packet().packetId())) {
            precomputer.accept(opened);
        }
        bytes += sealed.message().length();
        sinceNs = context.now();
        while (waiting.size() > WAITING_MAX || bytes > WAITING_BYTES_MAX) {
            deliverOldest();
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    private boolean canDeliver() {
        return !waiting.isEmpty() && !waiting.getFirst().opened().isDelegated();
    }

    long deadlineNs() {
        return Math.min(canDeliver() ? sinceNs : Env.NEVER, context.expired.deadlineNs());
    }

    void tick() {
        context.expired.tick(context.now(), context.epochMs());
        deliverSome();
    }

    /** Delivers the oldest messages, of which it decrypts only a few itself. */
    void deliverSome() {
        for (int decrypted = 0; decrypted < AT_ONCE && canDeliver(); ) {
            decrypted += waiting.getFirst().opened().isDone() ? 0 : 1;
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
        Waiting oldest = waiting.remove();
        EncryptedMessage next = oldest.sealed();
        bytes -= next.message().length();
        SrpPacket packet = next.packet();
        long rememberedNs = context.now() + DELIVERED_NS + PacketLifetime.beyondUsualNs(packet.ttlMs());
        if (delivered.extend(packet.packetId(), rememberedNs, context.now())) {
            context.reject(SrpRejection.DUPLICATE);
            return;
        }
        SrpEvent.Delivered event = admit(next, oldest.opened().get(), /* once= */ true);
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

    /** Decrypts a message, even if it has expired or was delivered before. Returns null and counts a rejection if that fails. */
    SrpEvent.@Nullable Delivered decrypt(EncryptedMessage sealed) {
        return admit(sealed, open(sealed), /* once= */ false);
    }

    private static Opened open(EncryptedMessage sealed) {
        return switch (sealed.group()) {
            case JoinedGroups.Reference(GroupCipher cipher) -> {
                byte[] plain = cipher.open(sealed.message().backingArray());
                yield plain == null
                        ? new Opened.Invalid()
                        : new Opened.Reference(Bytes.wrap(plain), claimedSigner(sealed.packet(), Bytes.wrap(plain)));
            }
            case StrictGroup strict -> {
                StrictGroupCipher.SignedContent signed =
                        strict.open(StrictGroupCipher.Kind.PUBLICATION, sealed.message());
                yield signed == null ? new Opened.Invalid() : new Opened.Strict(strict, signed);
            }
        };
    }

    /** @param once whether a message of a strict group must be unexpired and not a replay */
    private SrpEvent.@Nullable Delivered admit(EncryptedMessage sealed, Opened opened, boolean once) {
        SrpPacket packet = sealed.packet();
        return switch (opened) {
            case Opened.Invalid() -> {
                context.reject(SrpRejection.UNSEALABLE);
                yield null;
            }
            case Opened.Reference(Bytes message, Bytes signer) ->
                event(sealed, context.followedBy(packet), packet.usr1(), signer, /* verified= */ false, message);
            case Opened.Strict(StrictGroup group, StrictGroupCipher.SignedContent signed) ->
                admitStrict(group, sealed, signed, once);
        };
    }

    /** Returns the signer of a message in the reference's format, unless even its partial signature is invalid (§13). */
    static Bytes claimedSigner(SrpPacket packet, Bytes message) {
        return EventSignature.verify(packet.usr2(), packet.sig(), message) ? packet.usr2() : SrpPacket.UNSET;
    }

    private SrpEvent.@Nullable Delivered admitStrict(
            StrictGroup strict, EncryptedMessage sealed, StrictGroupCipher.SignedContent signed, boolean once) {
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

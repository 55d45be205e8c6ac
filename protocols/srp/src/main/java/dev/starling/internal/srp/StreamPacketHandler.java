package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.group.GroupCipher;
import dev.starling.internal.srp.group.StrictGroupCipher;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Handles STREAM packets (§10): messages to one peer that are encrypted for the group and sent directly or through the
 * peer's introducer.
 */
final class StreamPacketHandler {
    private static final int SEAL_BYTES = 160;
    /**
     * The maximum number of nested encryptions. A reference application adds one for each member to which it streams
     * the same message.
     */
    private static final int SEALS_MAX = 16;

    /** The time for which a single-packet message may wait in a send queue. */
    static final long QUEUE_NS_MAX = 500_000_000L;

    private final SrpContext context;
    private final FragmentReassembler reassembler;

    StreamPacketHandler(SrpContext context) {
        this.context = context;
        reassembler = new FragmentReassembler(
                context.config.limits().openCompositions(),
                context.config.limits().fragments(),
                max -> context.reached(SrpLimit.REASSEMBLY, max));
    }

    /**
     * Sends a message to one peer.
     *
     * @param awaited whether to emit an event once the message has been sent
     */
    void send(SrpCommand.Stream command, boolean awaited) {
        KnownPeer to = context.peers.get(command.to());
        KnownPeer hop = to == null ? null : nextHop(to);
        if (hop == null) {
            context.emit(
                    new SrpEvent.Failed(command.token(), "peer " + command.to() + " is not known or not reachable"));
            return;
        }
        long fragments = 1
                + ((long) command.message().length() + Publisher.encryptionOverhead(command.keys()))
                        / SrpPacket.MESSAGE_MAX;
        if (fragments > context.config.limits().fragments()) {
            context.emit(new SrpEvent.Failed(
                    command.token(),
                    "a message of " + command.message().length() + " bytes is too large; send it in smaller parts"));
            return;
        }
        SrpPacket.Builder template = SrpPacket.of(SrpType.STREAM)
                .clusterId(command.keys().clusterId())
                .subclusterId(command.keys().subclusterId())
                .usr3(command.to())
                .usr4(context.selfId);
        Bytes sealed =
                Publisher.seal(context, template, command.keys(), command.event(), command.to(), command.message());
        Bytes meta = Fragments.distinctMeta(sealed);
        List<SrpPacket> packets = Fragments.split(template.build(), sealed, context.epochMs(), meta);
        int waiting = context.queue.waiting(hop.endpoint, SendClass.STREAM);
        // Queuing it would drop fragments of earlier messages, and then none of them would be complete.
        boolean behindOthers = waiting > 0 || (packets.size() > 1 && context.queue.waiting(SendClass.STREAM) > 0);
        if (behindOthers && context.queue.remainingCapacity(hop.endpoint, SendClass.STREAM) < packets.size()) {
            context.reject(SrpRejection.QUEUE_FULL, "stream");
            context.reached(SrpLimit.SEND_QUEUE, context.config.limits().sendQueue());
            context.emit(new SrpEvent.Failed(
                    command.token(),
                    context.queue.waiting(SendClass.STREAM)
                            + " packets of earlier messages are queued; send again when they have been sent"));
            return;
        }
        for (SrpPacket packet : packets.subList(0, packets.size() - 1)) {
            context.send(hop, packet, SendClass.STREAM);
        }
        byte[] last = SrpCodec.encode(packets.getLast());
        if (awaited) {
            context.pendingStreams.expect(last, command.token(), hop);
        }
        context.send(hop, SrpType.STREAM, last, SendClass.STREAM, expiryNs(packets.getLast()));
    }

    /** A fragmented message is bulk data, which may take as long as its path needs. */
    private long expiryNs(SrpPacket packet) {
        return packet.index() < 0 ? context.now() + QUEUE_NS_MAX : Env.NEVER;
    }

    /** Returns the peer itself if it is directly connected, otherwise its directly connected proxy, otherwise null. */
    private @Nullable KnownPeer nextHop(KnownPeer to) {
        if (to.direct()) {
            return to;
        }
        Bytes proxyId = to.proxyId;
        KnownPeer proxy = proxyId == null ? null : context.peers.get(proxyId);
        return proxy != null && proxy.direct() ? proxy : null;
    }

    void onStream(Endpoint from, SrpPacket packet) {
        KnownPeer sender = context.peers.at(from);
        if (sender == null || !sender.direct()) {
            context.reject(SrpRejection.UNKNOWN_PEER, "stream");
            return;
        }
        // Detect duplicates by id and destination, so that a proxy forwards each packet once.
        Bytes seen = Bytes.concat(packet.packetId(), packet.usr3());
        if (packet.index() <= 0 && PacketIds.verify(packet, null) == PacketIds.Verdict.INVALID) {
            context.reject(SrpRejection.BAD_ID, "stream");
            return;
        }
        if (context.seenPackets.contains(seen, context.now())) {
            context.reject(SrpRejection.DUPLICATE);
            return;
        }
        context.seenPackets.remember(
                seen, context.now() + context.config.timers().keepalive());
        if (packet.usr3().equals(context.selfId)) {
            deliver(packet);
        } else {
            forward(packet, sender);
        }
    }

    private void deliver(SrpPacket packet) {
        JoinedGroups.Group group = context.groups.get(packet);
        if (group == null) {
            context.reject(SrpRejection.NOT_JOINED, "stream");
            return;
        }
        KnownPeer source = context.peers.get(packet.usr4());
        if (source == null) {
            context.reject(SrpRejection.UNKNOWN_PEER, "source of a stream");
            return;
        }
        if (!source.direct()) {
            source.lastReceivedNs = context.now();
        }
        SrpPacket head = packet;
        Bytes sealed = packet.message();
        if (packet.index() >= 0) {
            FragmentReassembler.Reassembled whole = compose(packet);
            if (whole == null) {
                return;
            }
            head = whole.head();
            sealed = whole.message();
        }
        switch (group) {
            case StrictGroup strict -> deliverStrict(strict, head, sealed, source);
            case JoinedGroups.Reference(GroupCipher cipher) -> deliverReference(cipher, head, sealed, source);
        }
    }

    private void deliverReference(GroupCipher cipher, SrpPacket head, Bytes sealed, KnownPeer source) {
        byte[] plain = decrypt(cipher, sealed.backingArray(), source.starling ? 1 : SEALS_MAX);
        if (plain == null) {
            context.reject(SrpRejection.UNSEALABLE, "stream");
            return;
        }
        Bytes message = Bytes.wrap(plain);
        context.counters.delivered();
        context.emit(new SrpEvent.Streamed(
                head.clusterId(),
                head.subclusterId(),
                head.packetId(),
                source.id,
                head.usr1(),
                DeliveryQueue.claimedSigner(head, message),
                /* verified= */ false,
                message));
    }

    /**
     * Delivers a message of a strict group, in which the source must be the author and the author must have addressed
     * this peer.
     */
    private void deliverStrict(StrictGroup strict, SrpPacket head, Bytes sealed, KnownPeer source) {
        StrictGroupCipher.SignedContent signed = strict.open(StrictGroupCipher.Kind.UNICAST, sealed);
        if (signed == null
                || !signed.content().about().equals(context.selfId)
                || !source.id.equals(Bytes.wrap(Hashes.sha256(signed.author().backingArray())))) {
            context.reject(SrpRejection.UNSEALABLE, "stream");
        } else if (strict.admit(context, signed, () -> {
            if (context.groups.isJoined(strict)) {
                deliverStrict(strict, head, sealed, source);
            }
        })) {
            context.counters.delivered();
            context.emit(new SrpEvent.Streamed(
                    head.clusterId(),
                    head.subclusterId(),
                    head.packetId(),
                    source.id,
                    DeliveryQueue.field(signed.content().eventHash()),
                    signed.author(),
                    /* verified= */ true,
                    signed.content().payload()));
        }
    }

    /**
     * Decrypts a message as many times as it was encrypted. A reference application that streams to a whole group
     * encrypts the message once more for each further peer.
     */
    private static byte @Nullable [] decrypt(GroupCipher cipher, byte[] sealed, int sealsMax) {
        byte[] plain = cipher.open(sealed);
        byte[] inner = plain;
        for (int i = 1; i < sealsMax && inner != null && inner.length >= SEAL_BYTES; i++) {
            inner = cipher.open(inner);
            plain = inner == null ? plain : inner;
        }
        return plain;
    }

    private FragmentReassembler.@Nullable Reassembled compose(SrpPacket packet) {
        try {
            return reassembler.add(packet, packet.usr4(), context.now());
        } catch (FragmentReassembler.ReassemblyException e) {
            context.reject(SrpRejection.BAD_COMPOSITION, String.valueOf(e.getMessage()));
            return null;
        }
    }

    private void forward(SrpPacket packet, KnownPeer sender) {
        if (packet.hops() >= SrpContext.HOPS_MAX) {
            context.reject(SrpRejection.HOPS);
            return;
        }
        KnownPeer destination = context.peers.get(packet.usr3());
        if (destination == null || !destination.direct() || destination == sender) {
            context.reject(SrpRejection.UNKNOWN_PEER, "destination of a stream");
            return;
        }
        context.counters.relayed();
        byte[] forwarded = SrpCodec.encode(packet.with().hops(packet.hops() + 1).build());
        context.send(destination, SrpType.STREAM, forwarded, SendClass.STREAM, expiryNs(packet));
    }
}

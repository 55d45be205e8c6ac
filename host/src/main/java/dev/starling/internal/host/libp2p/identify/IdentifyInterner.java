package dev.starling.internal.host.libp2p.identify;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import dev.starling.libp2p.IdentifyMessage;
import java.util.List;

/**
 * Saves memory by sharing the parts of a received identify message that equal this host's own values. Other Starling
 * peers have the same protocols and version, and observe this host's listen address. Other values are not interned, so
 * untrusted peers cannot fill any table.
 */
public final class IdentifyInterner {
    private IdentifyInterner() {}

    /**
     * Returns an equal message that reuses existing objects.
     *
     * @param authenticatedKey the remote peer's authenticated key, which the message repeats once or twice
     */
    public static IdentifyMessage of(IdentifyMessage message, PublicKey authenticatedKey, LocalIdentifyInfo self) {
        return new IdentifyMessage(
                message.key().map(key -> same(key, authenticatedKey)),
                message.listenAddresses(),
                same(message.protocols(), self.protocols()),
                message.observedAddress().map(address -> ours(address, self.addresses())),
                message.protocolVersion().map(version -> same(version, LocalIdentifyInfo.PROTOCOL_VERSION)),
                message.agentVersion().map(agent -> same(agent, self.agent())),
                message.record()
                        .map(record -> new SignedEnvelope(
                                same(record.key(), authenticatedKey),
                                record.payloadType(),
                                record.payload(),
                                record.signature())));
    }

    private static Multiaddr ours(Multiaddr address, List<Multiaddr> own) {
        int index = own.indexOf(address);
        return index < 0 ? address : own.get(index);
    }

    private static <T> T same(T value, T known) {
        return value.equals(known) ? known : value;
    }
}

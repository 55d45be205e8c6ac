package dev.starling.net.tunnel;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A caller's question whether it may use a service. The tunnel's own stream has no room for a reason, because it is
 * compatible with Kubo. The format is in {@code docs/protocol/tunnels.md}.
 *
 * @param name the name of the service
 * @param delegation another identity's signed statement that the caller acts for it
 * @param local the caller's private addresses, if the connection is relayed
 */
record AccessRequest(String name, Optional<SignedEnvelope> delegation, List<Multiaddr> local) {
    static final String PROTOCOL = "/starling/tunnel-access/1.0.0";
    static final int BYTES_MAX = 4096;

    private static final String DOMAIN = "starling-tunnel-delegation";
    private static final Bytes PAYLOAD_TYPE = Bytes.utf8("/starling/tunnel-delegation");

    /** Signs the statement that {@code caller} acts for {@code principal} at {@code server}, and nowhere else. */
    static SignedEnvelope delegate(Identity principal, PeerId caller, PeerId server) {
        return SignedEnvelope.seal(principal, DOMAIN, PAYLOAD_TYPE, statement(caller, server));
    }

    private static Bytes statement(PeerId caller, PeerId server) {
        return new ProtoWriter()
                .bytes(1, caller.bytes())
                .bytes(2, server.bytes())
                .toBytes();
    }

    /** Returns the identity for which the authenticated caller acts, or empty if the delegation is invalid. */
    Optional<PeerId> principal(PeerId caller, PeerId server) {
        if (delegation.isEmpty()) {
            return Optional.of(caller);
        }
        return delegation
                .filter(envelope -> envelope.payloadType().equals(PAYLOAD_TYPE)
                        && envelope.payload().equals(statement(caller, server))
                        && envelope.verify(DOMAIN))
                .map(envelope -> envelope.key().peerId());
    }

    byte[] encode() {
        ProtoWriter out = new ProtoWriter().text(1, name);
        delegation.ifPresent(envelope -> out.bytes(2, envelope.encoded()));
        local.forEach(address -> out.bytes(3, address.bytes()));
        return out.toArray();
    }

    /** Decodes a request, or throws {@link IllegalArgumentException}. */
    static AccessRequest decode(byte[] encoded) {
        ProtoReader in = ProtoReader.of(encoded);
        String name = "";
        Optional<SignedEnvelope> delegation = Optional.empty();
        List<Multiaddr> local = new ArrayList<>();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> name = in.text(BYTES_MAX);
                case 2 -> delegation = Optional.of(SignedEnvelope.of(in.bytes(BYTES_MAX)));
                case 3 -> local.add(Multiaddr.of(in.bytes(Multiaddr.BYTES_MAX)));
                default -> in.skip();
            }
        }
        return new AccessRequest(name, delegation, List.copyOf(local));
    }
}

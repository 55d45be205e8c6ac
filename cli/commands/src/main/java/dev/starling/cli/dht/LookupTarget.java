package dev.starling.cli.dht;

import dev.starling.cli.address.ContactAware;
import dev.starling.encoding.Cid;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.reach.Ticket;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The target of a DHT lookup. Its syntax determines its kind. */
sealed interface LookupTarget {
    /** {@code 12D3Koo…}, {@code /p2p/…} */
    record OfPeer(PeerId peer) implements LookupTarget {}

    /** {@code bafy…}, {@code /ipfs/…}, {@code ipfs://…} */
    record OfContent(Cid cid) implements LookupTarget {}

    /** {@code /ipns/…}, {@code k51…} */
    record OfName(PeerId name) implements LookupTarget {}

    /** Parses the argument. */
    final class Converter extends ContactAware implements ITypeConverter<LookupTarget> {
        private static final String PEER = "/p2p/";
        private static final String NAME = "/ipns/";

        Converter() {}

        @Override
        public LookupTarget convert(String text) {
            String bare = Texts.pasted(text);
            Optional<Ticket> named = ticket(bare);
            if (named.isPresent()) {
                return new OfPeer(named.get().peerId());
            }
            try {
                return wanted(ContentLink.path(bare));
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException("\"" + bare
                        + "\" is neither a peer id (12D3Koo…), nor a CID (bafy…), nor a name (/ipns/k51…): "
                        + e.getMessage());
            }
        }

        private static LookupTarget wanted(String text) {
            if (text.startsWith(NAME) && ContentLink.isDomain(text)) {
                throw new IllegalArgumentException(
                        "a domain is not in the DHT; 'starling name resolve' follows its DNSLink");
            }
            if (text.startsWith(NAME) || text.startsWith("k51") || text.startsWith("k2k")) {
                return new OfName(IpnsName.parse(text));
            }
            if (text.startsWith(PEER)) {
                return new OfPeer(PeerId.parse(text.substring(PEER.length())));
            }
            if (ContentLink.isContent(text)) {
                return new OfContent(ContentLink.cid(text));
            }
            // Qm… may be a CID or an RSA peer id. It is taken as a CID; a peer is written /p2p/Qm….
            if (text.startsWith("1")) {
                return new OfPeer(PeerId.parse(text));
            }
            Cid cid = ContentLink.cid(text);
            return cid.codec() == Cid.LIBP2P_KEY ? new OfPeer(PeerId.of(cid.hash())) : new OfContent(cid);
        }
    }
}

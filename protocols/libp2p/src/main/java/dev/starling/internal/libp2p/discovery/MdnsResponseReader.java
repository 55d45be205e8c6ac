package dev.starling.internal.libp2p.discovery;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.discovery.wire.DnsName;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Extracts peer announcements and goodbyes from an mDNS response. It drops the addresses that a neighbour may not
 * announce.
 */
final class MdnsResponseReader {
    private final PeerId self;
    private final MdnsConfig config;
    private final Consumer<MdnsRejection> reject;

    MdnsResponseReader(PeerId self, MdnsConfig config, Consumer<MdnsRejection> reject) {
        this.self = self;
        this.config = config;
        this.reject = reject;
    }

    /** Returns the names that the response withdraws (RFC 6762 §10.1). */
    Set<DnsName> goodbyes(List<DnsRecord> records, LocalMdnsRecords local) {
        Set<DnsName> names = new LinkedHashSet<>();
        for (DnsRecord record : records) {
            if (record instanceof DnsRecord.Ptr ptr
                    && ptr.ttlS() == 0
                    && ptr.name().equals(local.service)) {
                names.add(ptr.target());
            } else if (record instanceof DnsRecord.Txt txt && txt.ttlS() == 0) {
                names.add(txt.name());
            }
        }
        return names;
    }

    /**
     * Returns one announcement per instance name, with the addresses in its TXT records. The first address determines
     * the peer; addresses of other peers under the same name are rejected.
     */
    List<MdnsPeerCache.Announcement> announcements(
            List<DnsRecord> records, MdnsLink link, Endpoint from, LocalMdnsRecords local) {
        SequencedMap<DnsName, MdnsPeerCache.Announcement> found = new LinkedHashMap<>();
        for (DnsRecord record : records) {
            if (record instanceof DnsRecord.Txt txt
                    && txt.ttlS() > 0
                    && txt.name().isChildOf(local.service)
                    && !txt.name().equals(local.instance)) {
                for (Bytes string : txt.strings()) {
                    parseAddress(string, link, from).ifPresent(address -> {
                        PeerId peer = address.peerId().orElseThrow();
                        MdnsPeerCache.Announcement announcement = found.computeIfAbsent(
                                txt.name(),
                                name -> new MdnsPeerCache.Announcement(name, peer, new LinkedHashMap<>(), txt.flush()));
                        if (announcement.peer().equals(peer)) {
                            announcement.ttlsS().put(address, txt.ttlS());
                        } else {
                            reject.accept(MdnsRejection.BAD_ADDRESS);
                        }
                    });
                }
            }
        }
        found.values().removeIf(announcement -> announcement.peer().equals(self));
        return List.copyOf(found.values());
    }

    private Optional<Multiaddr> parseAddress(Bytes string, MdnsLink link, Endpoint from) {
        String text = string.text();
        if (!text.startsWith(MdnsAddresses.PREFIX)) {
            // A TXT record may contain any other attributes (RFC 6763 §6.4).
            return Optional.empty();
        }
        boolean sameMachine = link.isOwn(from.ip());
        Optional<Multiaddr> address = MdnsAddresses.parse(text)
                .filter(parsed -> MdnsAddresses.permitted(parsed, link, sameMachine, config.publicAddresses()));
        if (address.isEmpty()) {
            reject.accept(MdnsRejection.BAD_ADDRESS);
        }
        return address;
    }
}

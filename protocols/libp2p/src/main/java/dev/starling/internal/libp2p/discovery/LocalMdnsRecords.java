package dev.starling.internal.libp2p.discovery;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.discovery.wire.DnsEncoder;
import dev.starling.internal.libp2p.discovery.wire.DnsMessage;
import dev.starling.internal.libp2p.discovery.wire.DnsName;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** The local peer's mDNS records. This class decides which questions they answer and builds the responses. */
final class LocalMdnsRecords {
    /** A kind of record that a query can request. */
    enum RecordKind {
        /** {@code _services._dns-sd._udp.local PTR}: service type enumeration (RFC 6763 §9). */
        META,
        /** {@code _p2p._udp.local PTR}: the peer's name. */
        PTR,
        /** {@code <name>._p2p._udp.local TXT}: the addresses. */
        TXT,
        /** {@code <name>._p2p._udp.local SRV}. */
        SRV,
        /** {@code <name>.p2p.local A, AAAA}: the addresses of the interface. */
        ADDRESS
    }

    /**
     * discovery/mdns.md, Definitions, requires at least 32 lower-case alphanumerics. These 36 carry 186 random bits.
     */
    private static final int NAME_CHARS = 36;

    private static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz0123456789";
    private static final int INTERFACE_ADDRESSES_MAX = 4;
    private static final DnsName META = DnsName.of("_services._dns-sd._udp.local");

    private final PeerId self;
    private final MdnsConfig config;
    final DnsName service;
    final DnsName instance;
    private final DnsName host;
    private List<Multiaddr> addresses = List.of();

    LocalMdnsRecords(PeerId self, MdnsConfig config, RandomGenerator random) {
        this.self = self;
        this.config = config;
        StringBuilder name = new StringBuilder(NAME_CHARS);
        for (int i = 0; i < NAME_CHARS; i++) {
            name.append(ALPHABET.charAt(random.nextInt(ALPHABET.length())));
        }
        service = DnsName.of(config.service() + "._udp.local");
        instance = DnsName.under(name.toString(), service);
        host = DnsName.under(name.toString(), DnsName.of("p2p.local"));
    }

    /** Replaces the local addresses, and returns whether they have changed. */
    boolean setAddresses(List<Multiaddr> own) {
        List<Multiaddr> next = own.stream()
                .filter(address ->
                        address.peerId().isEmpty() || address.peerId().get().equals(self))
                .distinct()
                .limit(config.limits().ownAddresses())
                .toList();
        boolean changed = !next.equals(addresses);
        addresses = next;
        return changed;
    }

    /** Returns whether any address may be announced on {@code link}. */
    boolean hasAddressFor(MdnsLink link) {
        return addresses.stream().anyMatch(address -> permitted(address, link));
    }

    private boolean permitted(Multiaddr address, MdnsLink link) {
        return MdnsAddresses.permitted(address, link, false, config.publicAddresses());
    }

    /** Returns the records that answer {@code question}, or an empty set if it does not concern this peer. */
    Set<RecordKind> matching(DnsMessage.Question question) {
        Set<RecordKind> parts = EnumSet.noneOf(RecordKind.class);
        if (question.name().equals(META) && question.matchesType(DnsRecord.PTR)) {
            parts.add(RecordKind.META);
        }
        if (question.name().equals(service) && question.matchesType(DnsRecord.PTR)) {
            parts.add(RecordKind.PTR);
        }
        if (question.name().equals(instance)) {
            if (question.matchesType(DnsRecord.TXT)) {
                parts.add(RecordKind.TXT);
            }
            if (question.matchesType(DnsRecord.SRV)) {
                parts.add(RecordKind.SRV);
            }
        }
        if (question.name().equals(host)
                && (question.matchesType(DnsRecord.A) || question.matchesType(DnsRecord.AAAA))) {
            parts.add(RecordKind.ADDRESS);
        }
        return parts;
    }

    /** Returns whether the known answers include our PTR record with at least half of its TTL left (RFC 6762 §7.1). */
    boolean isKnownAnswer(List<DnsRecord> known) {
        return known.stream()
                .anyMatch(record -> record instanceof DnsRecord.Ptr ptr
                        && ptr.name().equals(service)
                        && ptr.target().equals(instance)
                        && ptr.ttlS() >= config.timers().ttlS() / 2);
    }

    /** Returns the goodbye message, which withdraws the peer's name (RFC 6762 §10.1). */
    DnsMessage goodbye() {
        return DnsMessage.response(List.of(new DnsRecord.Ptr(service, 0, false, instance)), List.of());
    }

    /**
     * Returns the responses for {@code parts} on {@code link}. The requested records go into the answer section, and
     * those that a querier would request next into the additional section (discovery/mdns.md, Response). Addresses that
     * do not fit into the first message follow in further self-contained messages.
     */
    List<DnsMessage> messages(Set<RecordKind> parts, MdnsLink link) {
        if (!hasAddressFor(link)) {
            return List.of();
        }
        List<DnsRecord> answers = new ArrayList<>();
        List<DnsRecord> additionals = new ArrayList<>();
        if (parts.contains(RecordKind.META)) {
            answers.add(new DnsRecord.Ptr(META, config.timers().ttlS(), false, service));
            if (parts.size() == 1) {
                return List.of(DnsMessage.response(answers, additionals));
            }
        }
        if (parts.contains(RecordKind.PTR)) {
            answers.add(pointer());
        }
        (parts.contains(RecordKind.SRV) ? answers : additionals).add(srv(link));
        (parts.contains(RecordKind.ADDRESS) ? answers : additionals).addAll(interfaces(link));
        List<DnsMessage> messages = new ArrayList<>();
        List<Bytes> left = strings(link);
        while (!left.isEmpty()) {
            int count = fitting(answers, additionals, left);
            DnsRecord txt = txt(left.subList(0, count));
            List<DnsRecord> target = parts.contains(RecordKind.TXT) ? answers : additionals;
            target.addFirst(txt);
            messages.add(DnsMessage.response(answers, additionals));
            left = left.subList(count, left.size());
            answers = new ArrayList<>(parts.contains(RecordKind.PTR) ? List.of(pointer()) : List.of());
            additionals = new ArrayList<>();
        }
        return messages;
    }

    /** Returns how many of {@code strings} fit into a message together with the other records, but at least one. */
    private int fitting(List<DnsRecord> answers, List<DnsRecord> additionals, List<Bytes> strings) {
        List<DnsRecord> all = new ArrayList<>(answers);
        all.addAll(additionals);
        all.add(txt(List.of()));
        int size = DnsEncoder.encode(DnsMessage.response(all, List.of())).length;
        int count = 0;
        while (count < strings.size()) {
            size += 1 + strings.get(count).length();
            if (count > 0 && size > config.limits().packetBytes()) {
                break;
            }
            count++;
        }
        return count;
    }

    private DnsRecord pointer() {
        // All peers on the link share this record name, so the cache-flush bit must be clear (RFC 6762 §10.2).
        return new DnsRecord.Ptr(service, config.timers().ttlS(), false, instance);
    }

    private DnsRecord txt(List<Bytes> strings) {
        return new DnsRecord.Txt(instance, config.timers().ttlS(), true, strings);
    }

    private List<Bytes> strings(MdnsLink link) {
        return addresses.stream()
                .filter(address -> permitted(address, link))
                .map(address -> MdnsAddresses.announcement(address, self))
                .flatMap(Optional::stream)
                .map(Bytes::utf8)
                .toList();
    }

    private DnsRecord srv(MdnsLink link) {
        int port = addresses.stream()
                .filter(address -> permitted(address, link))
                .flatMap(address -> address.endpoint().stream())
                .mapToInt(Endpoint::port)
                .findFirst()
                .orElse(0);
        return new DnsRecord.Srv(instance, config.timers().ttlS(), true, port, host);
    }

    /** Returns the A and AAAA records of the interface. go-libp2p ignores a service that has none. */
    private List<DnsRecord> interfaces(MdnsLink link) {
        List<DnsRecord> records = new ArrayList<>();
        for (IpAddress ip : link.ownAddresses()) {
            if (records.size() < INTERFACE_ADDRESSES_MAX) {
                records.add(new DnsRecord.Address(host, config.timers().ttlS(), true, ip));
            }
        }
        return records;
    }
}

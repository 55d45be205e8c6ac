package dev.starling.internal.webrtc.ice;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.internal.libp2p.discovery.wire.DnsDecoder;
import dev.starling.internal.libp2p.discovery.wire.DnsEncoder;
import dev.starling.internal.libp2p.discovery.wire.DnsMessage;
import dev.starling.internal.libp2p.discovery.wire.DnsName;
import dev.starling.internal.libp2p.discovery.wire.DnsRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Resolves the names in candidates by multicast DNS (RFC 6762), without a cache. A name is queried three times and
 * given up after five seconds.
 *
 * <p>The queries ask for multicast responses. Several programs share port 5353, and a unicast response would reach
 * only one of them (§15.1).
 *
 * <p>The response must come from the local network and contain one address in it. The rule for untrusted addresses then applies with the
 * responding neighbour as the source, so a private address is accepted and a privileged port is not. An address of the host itself is
 * judged as if the remote peer had signalled it. Resolved candidates are not paired with TURN servers.
 */
public final class MdnsResolver {
    private static final int LOOKUPS_MAX = 64;
    /** The time after each query of a lookup (§5.2). */
    private static final long[] WAITS_NS = {1_000_000_000L, 2_000_000_000L, 2_000_000_000L};
    /** Remote peers choose the names, so this limits what they can make us send to the local network. */
    private static final long PACING_NS = 50_000_000L;

    /** Receives the outputs. */
    public interface Listener {
        /** Sends a datagram to the multicast group of a link. */
        void multicast(int link, byte[] datagram);

        /** Counts an event, such as a dropped datagram. */
        void count(String name);
    }

    /**
     * The address of a name, which is in a subnet of the link.
     *
     * @param responder the neighbour that has sent the response
     * @param own whether the address belongs to this machine
     */
    public record Answer(IpAddress ip, IpAddress responder, boolean own) {}

    private static final class Lookup {
        final DnsName name;
        final Consumer<Optional<Answer>> result;
        int queries;
        long dueNs;

        Lookup(DnsName name, Consumer<Optional<Answer>> result) {
            this.name = name;
            this.result = result;
        }
    }

    private final Listener listener;
    private final Map<Integer, List<Subnet>> links = new TreeMap<>();
    private final List<Lookup> lookups = new ArrayList<>();
    private long pacingNs;

    /** Creates a resolver without links. */
    public MdnsResolver(Listener listener) {
        this.listener = listener;
    }

    /** Adds a link with its subnets, of which there is at least one. They have the same address family. */
    public void attach(int link, List<Subnet> subnets) {
        links.put(link, subnets);
    }

    /** Removes a link. */
    public void detach(int link) {
        links.remove(link);
    }

    /** Starts a lookup. The result is reported once, and is empty if the name cannot be resolved. */
    public void resolve(String name, Consumer<Optional<Answer>> result) {
        if (lookups.size() >= LOOKUPS_MAX) {
            listener.count("mdns-too-many-lookups");
            result.accept(Optional.empty());
        } else {
            lookups.add(new Lookup(DnsName.of(name), result));
        }
    }

    /** Returns whether no lookup is in progress. */
    public boolean isIdle() {
        return lookups.isEmpty();
    }

    /** Handles a datagram from the multicast group of a link. */
    public void receive(int link, IpAddress from, byte[] datagram) {
        List<Subnet> subnets = links.getOrDefault(link, List.of());
        if (!isNeighbour(from, subnets)) {
            listener.count("mdns-not-local");
            return;
        }
        DnsMessage message;
        try {
            message = DnsDecoder.decode(datagram);
        } catch (DnsDecoder.MalformedMessageException malformed) {
            listener.count("mdns-malformed");
            return;
        }
        if (!message.isResponse() || (message.flags() & (DnsMessage.OPCODE | DnsMessage.RCODE)) != 0) {
            return;
        }
        for (Lookup lookup : List.copyOf(lookups)) {
            List<IpAddress> addresses = addresses(message, lookup.name);
            // The draft ignores a name with several addresses.
            if (addresses.size() == 1 && isOnLink(addresses.getFirst(), subnets)) {
                IpAddress ip = addresses.getFirst();
                boolean own =
                        subnets.stream().anyMatch(subnet -> subnet.address().equals(ip));
                finish(lookup, Optional.of(new Answer(ip, from, own)));
            } else if (!addresses.isEmpty()) {
                listener.count("mdns-bad-address");
            }
        }
    }

    /** Tests for the link's subnets and, because IPv6 neighbours send from there, for fe80::/10 (RFC 6762 §11). */
    private static boolean isNeighbour(IpAddress ip, List<Subnet> subnets) {
        return isOnLink(ip, subnets) || (!subnets.isEmpty() && isLinkLocalV6(ip));
    }

    /** Tests for the link's subnets. An address in fe80::/10 is left out, because it is unusable without a zone. */
    private static boolean isOnLink(IpAddress ip, List<Subnet> subnets) {
        return !isLinkLocalV6(ip) && subnets.stream().anyMatch(subnet -> subnet.contains(ip));
    }

    private static boolean isLinkLocalV6(IpAddress ip) {
        return !ip.v4() && ip.high() >>> 54 == 0xfe80 >>> 6;
    }

    private static List<IpAddress> addresses(DnsMessage message, DnsName name) {
        return Stream.concat(message.answers().stream(), message.additionals().stream())
                .filter(record -> record.ttlS() > 0 && record.name().equals(name))
                .flatMap(record -> record instanceof DnsRecord.Address found ? Stream.of(found.ip()) : Stream.empty())
                .distinct()
                .toList();
    }

    private void finish(Lookup lookup, Optional<Answer> answer) {
        lookups.remove(lookup);
        lookup.result.accept(answer);
    }

    /** Returns the time at which {@link #tick} must be called. */
    public long deadlineNs() {
        return Math.max(
                pacingNs,
                lookups.stream().mapToLong(lookup -> lookup.dueNs).min().orElse(Env.NEVER));
    }

    /** Sends the next query or gives up a lookup, if that is due. */
    public void tick(long nowNs) {
        if (nowNs < deadlineNs()) {
            return;
        }
        Lookup next = lookups.stream()
                .min(Comparator.comparingLong(lookup -> lookup.dueNs))
                .orElseThrow();
        if (next.queries == WAITS_NS.length) {
            finish(next, Optional.empty());
            return;
        }
        next.dueNs = nowNs + WAITS_NS[next.queries++];
        pacingNs = nowNs + PACING_NS;
        links.forEach((link, subnets) -> {
            int type = subnets.getFirst().address().v4() ? DnsRecord.A : DnsRecord.AAAA;
            DnsMessage.Question question = new DnsMessage.Question(next.name, type, false);
            listener.multicast(link, DnsEncoder.encode(DnsMessage.query(List.of(question), List.of())));
        });
    }
}

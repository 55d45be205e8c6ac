package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.simulator.link.PacketType;
import dev.starling.internal.simulator.nat.NatFlows.Filter;
import dev.starling.internal.simulator.nat.NatFlows.FilterKey;
import dev.starling.internal.simulator.nat.NatFlows.Mapping;
import dev.starling.internal.simulator.nat.NatFlows.MappingKey;
import dev.starling.internal.simulator.nat.NatFlows.Reservation;
import dev.starling.internal.simulator.nat.NatFlows.Slot;
import dev.starling.internal.simulator.random.RandomStreams;
import dev.starling.sim.PortMappingSupport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A simulated NAT device. It uses virtual time and its own random stream, and adds no delay. Linux tracks only flows,
 * whereas this model has mappings with filters. Two internal hosts with the same source port therefore share an
 * external port only with port overloading.
 */
@SuppressWarnings({"BadImport", "ReferenceEquality"
}) // NatFlows holds this NAT's table entries, which are compared by identity.
public final class NatDevice {
    private static final long SWEEP_NS = 1_000_000_000;
    /** The times for which Linux conntrack retains closed connections, in the states TIME_WAIT and CLOSE. */
    private static final long FINISHED_NS = 120_000_000_000L;

    private static final long RESET_NS = 10_000_000_000L;

    /**
     * An explicit port mapping.
     *
     * @param manual whether it survives a reboot, as manually configured mappings do
     */
    private record PortForward(Endpoint inner, long untilNs, boolean manual) {}

    /** The previous user of a released port. */
    private record Freed(IpAddress inner, long untilNs) {}

    private final NatConfig config;
    private final SplittableRandom random;
    private final NatPortAllocator ports;
    private List<IpAddress> externals;
    private Map<MappingKey, Mapping> byKey = new LinkedHashMap<>(2);
    private Map<Slot, Mapping> bySlot = new LinkedHashMap<>(2);
    /** The flows that an inbound collision has moved to a port of their own. */
    private final Map<MappingKey, Mapping> moved = new LinkedHashMap<>(2);

    private final Map<Reservation, Long> reserved = new LinkedHashMap<>(2);
    private final Map<Endpoint, PortForward> forwards = new LinkedHashMap<>(2);
    private final Map<Endpoint, Freed> freed = new LinkedHashMap<>(2);
    private final Map<IpAddress, Integer> counts = new HashMap<>(2);
    private int flows;
    private long sweptNs;
    /** The earliest expiry of any mapping or flow. An earlier sweep would find nothing. */
    private long firstEndNs;

    NatDevice(NatConfig config, IpAddress external, SplittableRandom random) {
        this(config, List.of(external), random);
    }

    NatDevice(NatConfig config, List<IpAddress> externals, SplittableRandom random) {
        this.config = config;
        this.externals = externals;
        this.random = random;
        ports = new NatPortAllocator(config.allocation(), random);
    }

    /** Returns a separate table for TCP with the same external addresses. */
    NatDevice forTcp(SplittableRandom draws) {
        return new NatDevice(config.forTcp(), externals, draws);
    }

    /** Returns the first external address. */
    public IpAddress external() {
        return externals.getFirst();
    }

    List<IpAddress> externals() {
        return externals;
    }

    /**
     * Returns whether this NAT has the given external address, so that a packet to it from inside needs hairpinning.
     */
    boolean owns(IpAddress ip) {
        return config.translate() && externals.contains(ip);
    }

    public boolean translates() {
        return config.translate();
    }

    @Nullable
    PortMappingSupport portMappingSupport() {
        return config.portMapping();
    }

    NatConfig.Hairpin hairpin() {
        return config.hairpin();
    }

    /** Clears all state except the manual port mappings, and changes the external addresses if new ones are given. */
    void reboot(@Nullable List<IpAddress> newExternals) {
        byKey = new LinkedHashMap<>(2);
        bySlot = new LinkedHashMap<>(2);
        moved.clear();
        reserved.clear();
        freed.clear();
        counts.clear();
        forwards.values().removeIf(mapping -> !mapping.manual());
        flows = 0;
        if (newExternals != null) {
            externals = newExternals;
        }
    }

    int mappings() {
        return byKey.size() + moved.size();
    }

    /** Returns the flows that have not expired, without changing the table. */
    List<SimNode.NatEntry> entries(long nowNs) {
        List<SimNode.NatEntry> entries = new ArrayList<>();
        for (Mapping mapping : bySlot.values()) {
            mapping.filters.forEach((remote, filter) -> {
                if (live(mapping, nowNs) && nowNs < filter.expiresNs) {
                    entries.add(new SimNode.NatEntry(
                            mapping.inner, mapping.external, remote.address(), remote.port(), filter.expiresNs));
                }
            });
        }
        return entries;
    }

    /** Adds a manual port forwarding from an external port to an internal endpoint. */
    Endpoint mapPort(Endpoint inner, int externalPort, long untilNs) {
        Endpoint at = new Endpoint(external(), externalPort);
        forwards.put(at, new PortForward(inner, untilNs, true));
        return at;
    }

    /**
     * Adds a port mapping at an internal host's request, which lasts until a reboot at most. It uses the requested port
     * or the next free one.
     */
    Endpoint addRequestedMapping(Endpoint inner, int requestedPort, long untilNs) {
        int port = requestedPort;
        for (Map.Entry<Endpoint, PortForward> one : forwards.entrySet()) {
            port = one.getValue().inner().equals(inner) ? one.getKey().port() : port;
        }
        Endpoint at = new Endpoint(external(), port);
        while (taken(at, inner)) {
            at = new Endpoint(external(), at.port() < 65_535 ? at.port() + 1 : 1024);
        }
        forwards.put(at, new PortForward(inner, untilNs, false));
        return at;
    }

    private boolean taken(Endpoint at, Endpoint inner) {
        PortForward forward = forwards.get(at);
        Mapping flows = bySlot.get(new Slot(at, null, 0));
        return at.port() == 0
                || (forward != null && !forward.inner().equals(inner))
                || (flows != null && !flows.inner.equals(inner));
    }

    void removeRequestedMapping(Endpoint inner) {
        forwards.values()
                .removeIf(mapping -> !mapping.manual() && mapping.inner().equals(inner));
    }

    private boolean live(Mapping mapping, long nowNs) {
        long absolute = config.flowTimeouts().absolute().toNanos();
        return nowNs < mapping.expiresNs && (absolute == 0 || nowNs < mapping.createdNs + absolute);
    }

    private MappingKey keyOf(Endpoint inner, Endpoint to) {
        return switch (config.mapping()) {
            case ENDPOINT_INDEPENDENT -> new MappingKey(inner, null, 0);
            case ADDRESS_DEPENDENT -> new MappingKey(inner, to.ip(), 0);
            case ADDRESS_AND_PORT_DEPENDENT -> new MappingKey(inner, to.ip(), to.port());
        };
    }

    private FilterKey filterOf(Endpoint remote) {
        return switch (config.filtering()) {
            case ENDPOINT_INDEPENDENT -> new FilterKey(null, 0);
            case ADDRESS_DEPENDENT -> new FilterKey(remote.ip(), 0);
            case ADDRESS_AND_PORT_DEPENDENT -> new FilterKey(remote.ip(), remote.port());
        };
    }

    /**
     * Returns the key for an external port. An overloaded port is distinguished by the parts of the remote endpoint on
     * which the mapping depends.
     */
    private Slot slotOf(Endpoint at, Endpoint remote) {
        if (!config.overload()) {
            return new Slot(at, null, 0);
        }
        return switch (config.mapping()) {
            case ENDPOINT_INDEPENDENT -> new Slot(at, null, 0);
            case ADDRESS_DEPENDENT -> new Slot(at, remote.ip(), 0);
            case ADDRESS_AND_PORT_DEPENDENT -> new Slot(at, remote.ip(), remote.port());
        };
    }

    /** Translates an outbound packet. Returns its external source, or null if it is dropped. */
    @Nullable
    Endpoint outbound(long nowNs, Endpoint inner, Endpoint to) {
        if (config.blockUdp()) {
            return null;
        }
        sweep(nowNs);
        Mapping mapping = mappingFor(nowNs, inner, to);
        if (mapping == null) {
            return null;
        }
        FilterKey key = filterOf(to);
        Filter filter = mapping.filters.get(key);
        if (filter == null || nowNs >= filter.expiresNs) {
            if (filter == null && !makeRoom(nowNs)) {
                return null;
            }
            flows += filter == null ? 1 : 0;
            filter = new Filter(nowNs);
            mapping.filters.put(key, filter);
        }
        renew(filter, nowNs);
        mapping.expiresNs = Math.max(mapping.expiresNs, filter.expiresNs);
        return mapping.external;
    }

    private @Nullable Mapping mappingFor(long nowNs, Endpoint inner, Endpoint to) {
        MappingKey flow = moved.isEmpty() && reserved.isEmpty() ? null : new MappingKey(inner, to.ip(), to.port());
        Mapping own = flow == null ? null : lookup(moved, flow, nowNs);
        if (own != null) {
            return own;
        }
        MappingKey key = keyOf(inner, to);
        Mapping shared = lookup(byKey, key, nowNs);
        if (shared == null) {
            return open(nowNs, inner, to, key, false);
        }
        // An earlier inbound packet has reserved this tuple, so only this flow moves to another port.
        return flow != null && isReserved(shared.external, to, nowNs) ? open(nowNs, inner, to, flow, true) : shared;
    }

    private <K> @Nullable Mapping lookup(Map<K, Mapping> table, K key, long nowNs) {
        Mapping mapping = table.get(key);
        if (mapping != null && !live(mapping, nowNs)) {
            remove(mapping, nowNs);
            return null;
        }
        return mapping;
    }

    private void remove(Mapping mapping, long nowNs) {
        if (byKey.remove(mapping.key, mapping) || moved.remove(mapping.key, mapping)) {
            counts.merge(mapping.inner.ip(), -1, (count, one) -> count + one == 0 ? null : count + one);
            flows -= mapping.filters.size();
        }
        bySlot.remove(mapping.slot, mapping);
        long delayNs = config.limits().portReuseDelay().toNanos();
        if (delayNs > 0) {
            freed.put(mapping.external, new Freed(mapping.inner.ip(), nowNs + delayNs));
        }
    }

    private @Nullable Mapping open(long nowNs, Endpoint inner, Endpoint to, MappingKey key, boolean moves) {
        int quota = config.limits().mappingsPerHost();
        if ((quota > 0 && counts.getOrDefault(inner.ip(), 0) >= quota) || !makeRoom(nowNs)) {
            return null;
        }
        Endpoint at = config.translate() ? allocate(nowNs, inner, to, moves) : inner;
        if (at == null) {
            return null;
        }
        Mapping mapping = new Mapping(inner, at, key, slotOf(at, to), nowNs);
        (moves ? moved : byKey).put(key, mapping);
        bySlot.put(mapping.slot, mapping);
        counts.merge(inner.ip(), 1, Integer::sum);
        return mapping;
    }

    private @Nullable Endpoint allocate(long nowNs, Endpoint inner, Endpoint to, boolean another) {
        IpAddress external = pick(inner.ip());
        java.util.function.IntPredicate free = port -> free(new Endpoint(external, port), inner.ip(), to, nowNs);
        int port = another ? ports.another(free) : ports.allocate(nowNs, inner.ip(), inner.port(), free);
        return port < 0 ? null : new Endpoint(external, port);
    }

    private IpAddress pick(IpAddress inner) {
        int count = externals.size();
        if (count == 1) {
            return externals.getFirst();
        }
        int index = config.pool().paired()
                ? (int) Long.remainderUnsigned(RandomStreams.mix(inner.low()), count)
                : random.nextInt(count);
        return externals.get(index);
    }

    private boolean free(Endpoint at, IpAddress inner, Endpoint to, long nowNs) {
        if (lookup(bySlot, slotOf(at, to), nowNs) != null || isReserved(at, to, nowNs) || forwards.containsKey(at)) {
            return false;
        }
        Freed before = freed.isEmpty() ? null : freed.get(at);
        return before == null || nowNs >= before.untilNs() || before.inner().equals(inner);
    }

    /** Returns whether another flow fits, after evicting one if the configuration allows that. */
    private boolean makeRoom(long nowNs) {
        if (flows < config.limits().flows()) {
            return true;
        }
        return config.limits().evict() && evictOldestUnanswered(nowNs);
    }

    private boolean evictOldestUnanswered(long nowNs) {
        Mapping from = null;
        FilterKey oldest = null;
        long firstNs = Long.MAX_VALUE;
        for (Mapping mapping : bySlot.values()) {
            for (Map.Entry<FilterKey, Filter> entry : mapping.filters.entrySet()) {
                Filter filter = entry.getValue();
                if (!filter.replied && filter.firstOutNs < firstNs) {
                    from = mapping;
                    oldest = entry.getKey();
                    firstNs = filter.firstOutNs;
                }
            }
        }
        if (from == null) {
            return false;
        }
        from.filters.remove(oldest);
        flows--;
        if (from.filters.isEmpty()) {
            remove(from, nowNs);
        }
        return true;
    }

    /** Removes expired state, at most once per virtual second. */
    private void sweep(long nowNs) {
        if (nowNs - sweptNs < SWEEP_NS) {
            return;
        }
        sweptNs = nowNs;
        if (nowNs >= firstEndNs || !config.flowTimeouts().absolute().isZero()) {
            sweepMappings(nowNs);
        }
        reserved.values().removeIf(until -> until <= nowNs);
        freed.values().removeIf(port -> port.untilNs() <= nowNs);
    }

    private void sweepMappings(long nowNs) {
        firstEndNs = Long.MAX_VALUE;
        List<Mapping> all = List.copyOf(bySlot.values());
        for (Mapping mapping : all) {
            if (live(mapping, nowNs)) {
                int before = mapping.filters.size();
                mapping.filters.values().removeIf(filter -> filter.expiresNs <= nowNs);
                flows -= before - mapping.filters.size();
                mapping.filters = shrunk(mapping.filters, before);
                firstEndNs = Math.min(firstEndNs, mapping.expiresNs);
                mapping.filters.values().forEach(filter -> firstEndNs = Math.min(firstEndNs, filter.expiresNs));
            } else {
                remove(mapping, nowNs);
            }
        }
        byKey = shrunk(byKey, all.size());
        bySlot = shrunk(bySlot, all.size());
    }

    /**
     * Copies a map that has shrunk. A traversal opens a thousand flows that expire together, and the map would retain
     * their capacity.
     */
    private static <K, V> Map<K, V> shrunk(Map<K, V> map, int before) {
        return map.size() < before / 2 ? new LinkedHashMap<>(map) : map;
    }

    private void renew(Filter filter, long nowNs) {
        filter.expiresNs = nowNs + timeoutNs(filter, nowNs);
        firstEndNs = Math.min(firstEndNs, filter.expiresNs);
    }

    private long timeoutNs(Filter filter, long nowNs) {
        if (filter.reset) {
            return RESET_NS;
        }
        if (filter.finishedOut && filter.finishedIn) {
            return FINISHED_NS;
        }
        NatConfig.FlowTimeouts flowTimeouts = config.flowTimeouts();
        boolean stream = filter.replied
                && nowNs - filter.firstOutNs > flowTimeouts.streamAfter().toNanos();
        return (stream ? flowTimeouts.replied() : flowTimeouts.unreplied()).toNanos();
    }

    /** Tracks a TCP segment that may open or close a connection between an internal and a remote endpoint. */
    void trackTcp(long nowNs, Endpoint inner, Endpoint remote, PacketType passage, boolean outward) {
        if (passage == PacketType.DATAGRAM || passage == PacketType.SEGMENT) {
            return;
        }
        Mapping mapping = moved.get(new MappingKey(inner, remote.ip(), remote.port()));
        mapping = mapping == null ? byKey.get(keyOf(inner, remote)) : mapping;
        Filter filter = mapping == null ? null : mapping.filters.get(filterOf(remote));
        if (mapping == null || filter == null) {
            return;
        }
        switch (passage) {
            case DATAGRAM, SEGMENT -> {}
            case SYN -> {
                filter.finishedOut = false;
                filter.finishedIn = false;
                filter.reset = false;
            }
            case FIN -> {
                filter.finishedOut |= outward;
                filter.finishedIn |= !outward;
            }
            case RESET -> filter.reset = true;
        }
        renew(filter, nowNs);
        mapping.expiresNs = mapping.filters.values().stream()
                .mapToLong(flow -> flow.expiresNs)
                .max()
                .orElse(nowNs);
    }

    private boolean isReserved(Endpoint at, Endpoint remote, long nowNs) {
        Long until = reserved.isEmpty() ? null : reserved.get(new Reservation(at, remote));
        return until != null && until > nowNs;
    }

    /** Translates an inbound packet. Returns its internal destination, or null if it is dropped. */
    @Nullable
    Endpoint inbound(long nowNs, Endpoint from, Endpoint to) {
        PortForward forward = forwards.isEmpty() ? null : forwards.get(to);
        if (forward != null && nowNs < forward.untilNs()) {
            answerFrom(nowNs, forward.inner(), from, to);
            return forward.inner();
        }
        Mapping mapping = lookup(bySlot, slotOf(to, from), nowNs);
        Filter filter = mapping == null ? null : mapping.filters.get(filterOf(from));
        if (mapping != null && filter != null && nowNs < filter.expiresNs) {
            filter.replied = true;
            if (config.flowTimeouts().refreshInbound()) {
                renew(filter, nowNs);
                mapping.expiresNs = Math.max(mapping.expiresNs, filter.expiresNs);
            }
            return mapping.inner;
        }
        if (config.inboundCollision() && reserved.size() < config.limits().flows()) {
            reserved.put(
                    new Reservation(to, from),
                    nowNs + config.flowTimeouts().unreplied().toNanos());
        }
        return null;
    }

    /**
     * Makes responses to a packet that arrived through a port mapping leave from that port, regardless of the host's
     * other mappings.
     */
    private void answerFrom(long nowNs, Endpoint inner, Endpoint remote, Endpoint external) {
        MappingKey flow = new MappingKey(inner, remote.ip(), remote.port());
        Mapping mapping = lookup(moved, flow, nowNs);
        if (mapping == null) {
            if (!makeRoom(nowNs)) {
                return;
            }
            mapping = new Mapping(inner, external, flow, new Slot(external, remote.ip(), remote.port()), nowNs);
            moved.put(flow, mapping);
            bySlot.put(mapping.slot, mapping);
            counts.merge(inner.ip(), 1, Integer::sum);
        }
        Filter filter = mapping.filters.get(filterOf(remote));
        if (filter == null) {
            filter = new Filter(nowNs);
            mapping.filters.put(filterOf(remote), filter);
            flows++;
        }
        filter.replied = true;
        renew(filter, nowNs);
        mapping.expiresNs = filter.expiresNs;
    }

    /** Translates a hairpinned packet. Returns its internal destination, or null if it is dropped. */
    @Nullable
    Endpoint translateHairpin(long nowNs, Endpoint from, Endpoint to) {
        if (config.hairpinFilters()) {
            return inbound(nowNs, from, to);
        }
        PortForward forward = forwards.isEmpty() ? null : forwards.get(to);
        if (forward != null && nowNs < forward.untilNs()) {
            answerFrom(nowNs, forward.inner(), from, to);
            return forward.inner();
        }
        Mapping mapping = lookup(bySlot, slotOf(to, from), nowNs);
        return mapping == null ? null : mapping.inner;
    }
}

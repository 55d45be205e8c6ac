package dev.starling.internal.sockets.discovery;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.host.mdns.MdnsDiscovery;
import dev.starling.internal.libp2p.discovery.MdnsConfig;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.internal.sockets.udp.LocalNetworks;
import dev.starling.internal.sockets.udp.UdpDatagramDriver;
import dev.starling.internal.sockets.udp.WorldClock;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Runs multicast DNS for one peer, with its own sockets and thread. It notices added and removed interfaces within
 * {@link MdnsOptions#scanNs()}. This class is thread-safe.
 */
public final class MdnsService implements LocalDiscovery {
    private final UdpDatagramDriver datagrams;
    private final MdnsDiscovery search;

    private MdnsService(UdpDatagramDriver datagrams, MdnsDiscovery search) {
        this.datagrams = datagrams;
        this.search = search;
    }

    /**
     * Starts the service.
     *
     * @param events called on the service's thread when a peer is found or lost; it must not block
     * @param warnings called on the service's thread with a message if an interface cannot be used
     */
    public static MdnsService open(
            PeerId self,
            MdnsConfig config,
            MdnsOptions options,
            Consumer<? super MdnsEvent> events,
            Consumer<? super String> warnings) {
        UdpDatagramDriver datagrams = new UdpDatagramDriver(
                WorldClock.system(),
                new LocalNetworks(options::permits, options.ipv4(), options.ipv6(), options.scanNs()));
        return new MdnsService(
                datagrams, MdnsDiscovery.open(datagrams, self, config, options.port(), events, warnings));
    }

    @Override
    public void addresses(List<Multiaddr> own) {
        search.addresses(own);
    }

    @Override
    public SortedMap<String, Long> counters() {
        return search.counters();
    }

    /** Returns the active interfaces and families, such as {@code eth0/ipv4}. */
    public List<String> links() {
        return search.links();
    }

    /**
     * Sends the goodbye records and closes the sockets. It waits for that, unless it is called on the service's thread.
     * Further calls have no effect.
     */
    @Override
    public void close() {
        search.close();
        datagrams.close();
    }
}

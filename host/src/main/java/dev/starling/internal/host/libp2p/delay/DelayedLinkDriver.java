package dev.starling.internal.host.libp2p.delay;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.PathDelay;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.ListenIp;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.LocalDiscovery;
import dev.starling.internal.host.link.Resolving;
import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.host.link.TxtRecords;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import dev.starling.internal.libp2p.discovery.MdnsEvent;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A link driver decorator that delays the inbound bytes of its links. Connection setup is not delayed. */
public record DelayedLinkDriver(LinkDriver links, PathDelay delay) implements LinkDriver {
    @Override
    public LinkLoop hostLoop() {
        return links.hostLoop();
    }

    @Override
    public boolean dials(Multiaddr address) {
        return links.dials(address);
    }

    @Override
    public void prepare(Multiaddr address) {
        links.prepare(address);
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return links.listen(address, link -> wrap(link, acceptor));
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return links.dial(address, link -> dialed(link, connected), failure);
    }

    private LinkHandler dialed(Link link, LinkAcceptor connected) {
        link.localAddress().endpoint().ifPresent(delay::began);
        return wrap(link, connected);
    }

    @Override
    public Dialing dialFromListenPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return links.dialFromListenPort(address, connected, failure);
    }

    @Override
    public Dialing dialFromPort(int port, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return links.dialFromPort(port, address, connected, failure);
    }

    @Override
    public Dialing acceptHolePunch(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return links.acceptHolePunch(address, connected, failure);
    }

    @Override
    public Dialing dialFromAnyPort(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return links.dialFromAnyPort(address, connected, failure);
    }

    @Override
    public Dialing dialAnonymously(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return links.dialAnonymously(address, connected, failure);
    }

    private LinkHandler wrap(Link link, LinkAcceptor acceptor) {
        DelayedLink held = new DelayedLink(link, delay);
        held.setHandler(acceptor.accepted(held));
        return held;
    }

    @Override
    public ListenIp listenIp() {
        return links.listenIp();
    }

    @Override
    public HeapBudgets budgets() {
        return links.budgets();
    }

    @Override
    public boolean hasIpv6() {
        return links.hasIpv6();
    }

    @Override
    public void inform(String message) {
        links.inform(message);
    }

    @Override
    public boolean hasProxyFor(String host, int port) {
        return links.hasProxyFor(host, port);
    }

    @Override
    public Optional<Dialing> dialThroughProxy(
            String host, int port, Predicate<IpAddress> allowed, LinkAcceptor connected, Dialing.Failure failure) {
        return links.dialThroughProxy(host, port, allowed, connected, failure);
    }

    @Override
    public Dialing dialFromAddress(
            IpAddress localIp, Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        return links.dialFromAddress(localIp, address, link -> dialed(link, connected), failure);
    }

    @Override
    public byte[] fetch(WebQuestion request, Duration timeout) {
        return links.fetch(request, timeout);
    }

    @Override
    public TextLink openWebSocket(URI server, TextLink.Handler handler) {
        return links.openWebSocket(server, handler);
    }

    @Override
    public Resolving resolveTxt(String name, Consumer<TxtRecords> response) {
        return links.resolveTxt(name, response);
    }

    @Override
    public Resolving resolve(Multiaddr address, Consumer<? super DnsaddrOutput.Done> answer) {
        return links.resolve(address, answer);
    }

    @Override
    public Resolving resolve(
            Multiaddr address, Consumer<List<Multiaddr>> early, Consumer<? super DnsaddrOutput.Done> answer) {
        return links.resolve(address, early, answer);
    }

    @Override
    public LocalDiscovery discover(PeerId self, Consumer<? super MdnsEvent> events) {
        return links.discover(self, events);
    }

    @Override
    public SortedMap<String, Long> counters() {
        return links.counters();
    }

    @Override
    public void close() {
        links.close();
    }
}

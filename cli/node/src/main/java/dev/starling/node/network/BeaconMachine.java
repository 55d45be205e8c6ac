package dev.starling.node.network;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.core.Subnet;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.core.retry.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sends {@link Beacon}s while a contact has no direct connection, and reports those of the contacts. */
final class BeaconMachine
        implements Machine<DatagramInput<BeaconMachine.Situation>, DatagramOutput<BeaconMachine.Event>> {
    static final Endpoint GROUP = Endpoint.parse("239.255.90.1:19001");

    private static final Backoff INTERVALS = Backoff.exponential(
            Duration.ofSeconds(1).toNanos(), Duration.ofMinutes(5).toNanos());
    private static final long SIGHTING_INTERVAL_NS = Duration.ofSeconds(3).toNanos();
    private static final int DATAGRAMS_PER_SECOND = 32;
    private static final int QUERIES_PER_SECOND = 8;

    /** A new network gets this many beacons even if all contacts are connected, because their connections may have failed. */
    private static final int ROUNDS_MIN = 3;

    /** The port in the beacon of a host that cannot be dialed under the profile's identity, and asks for the contacts' beacons. */
    static final int QUERY_PORT = 0;

    /** A local network in which the host listens on TCP. */
    record Link(Subnet subnet, int port) {}

    /**
     * The command that replaces what the machine knows.
     *
     * @param absent the contacts without a direct connection
     * @param links the networks by their sockets
     */
    record Situation(List<Beacon.Keys> contacts, Set<PeerId> absent, SortedMap<Integer, Link> links) {}

    sealed interface Event {}

    record Sighting(PeerId contact, Endpoint listener) implements Event {}

    record SocketFailed(int socket, String reason) implements Event {}

    /** A datagram had the wrong size or source, or exceeded the rate limit. */
    record Dropped() implements Event {}

    private final TokenBucket decodings = TokenBucket.perSecond(DATAGRAMS_PER_SECOND, 2L * DATAGRAMS_PER_SECOND);
    private final TokenBucket responses =
            new TokenBucket(1, Duration.ofMinutes(1).toNanos(), 2);
    private final TokenBucket queries = TokenBucket.perSecond(QUERIES_PER_SECOND, 2L * QUERIES_PER_SECOND);
    private final Map<PeerId, Long> quietUntilNs = new HashMap<>();
    private final Set<Integer> open = new HashSet<>();
    private Situation situation = new Situation(List.of(), Set.of(), new TreeMap<>());
    private int rounds;
    private long nextNs = Env.NEVER;

    @Override
    public long deadlineNs() {
        return nextNs;
    }

    @Override
    public void handle(DatagramInput<Situation> input, Env<? super DatagramOutput<Event>> env) {
        switch (input) {
            case DatagramInput.Command<Situation>(Situation next) -> update(next, env.nowNs());
            case DatagramInput.SocketOpened<Situation> opened -> {
                open.add(opened.socket());
                restart(env.nowNs());
            }
            case DatagramInput.SocketFailed<Situation>(int socket, String reason) -> {
                open.remove(socket);
                env.out(new DatagramOutput.Notify<>(new SocketFailed(socket, reason)));
            }
            case DatagramInput.Received<Situation> received -> receive(received, env);
            case DatagramInput.Tick<Situation> _ -> {}
        }
        if (env.nowNs() >= nextNs) {
            boolean wanted = rounds++ < ROUNDS_MIN || !situation.absent.isEmpty();
            nextNs = wanted ? env.nowNs() + INTERVALS.jitteredDelayNs(rounds, env.random()) : Env.NEVER;
            if (wanted) {
                send(situation.contacts, env);
            }
        }
    }

    private void update(Situation next, long nowNs) {
        if (!next.links.equals(situation.links)
                || !next.contacts.equals(situation.contacts)
                || !situation.absent.containsAll(next.absent)) {
            restart(nowNs);
        }
        open.removeIf(socket -> situation.links.containsKey(socket) && !next.links.containsKey(socket));
        situation = next;
    }

    private void restart(long nowNs) {
        rounds = 0;
        nextNs = nowNs;
    }

    private void send(List<Beacon.Keys> all, Env<? super DatagramOutput<Event>> env) {
        situation.links.forEach((socket, link) -> {
            for (int at = 0; at < all.size() && open.contains(socket); at += Beacon.CONTACTS_MAX) {
                byte[] beacon = Beacon.encode(
                        all.subList(at, Math.min(all.size(), at + Beacon.CONTACTS_MAX)),
                        new Endpoint(link.subnet.address(), link.port),
                        env.random());
                env.out(new DatagramOutput.Send<>(socket, GROUP, beacon));
            }
        });
    }

    private void receive(DatagramInput.Received<Situation> datagram, Env<? super DatagramOutput<Event>> env) {
        Link link = situation.links.get(datagram.socket());
        long nowNs = env.nowNs();
        if (link == null
                || datagram.data().length != Beacon.BYTES
                || !link.subnet.contains(datagram.from().ip())
                || !decodings.take(1, nowNs)) {
            env.out(new DatagramOutput.Notify<>(new Dropped()));
            return;
        }
        quietUntilNs.values().removeIf(untilNs -> untilNs <= nowNs);
        for (Beacon.Keys keys : situation.contacts) {
            Optional<Endpoint> listener =
                    Beacon.decode(datagram.data(), keys).filter(at -> link.subnet.contains(at.ip()));
            if (listener.filter(at -> at.port() == QUERY_PORT).isPresent()) {
                if (link.port != QUERY_PORT && queries.take(1, nowNs)) {
                    send(List.of(keys), env);
                }
            } else if (listener.isPresent()
                    && quietUntilNs.putIfAbsent(keys.contact(), nowNs + SIGHTING_INTERVAL_NS) == null) {
                env.out(new DatagramOutput.Notify<>(new Sighting(keys.contact(), listener.get())));
                // The sender's firewall may refuse this machine's dial, and still let the sender dial.
                if (situation.absent.contains(keys.contact()) && responses.take(1, nowNs)) {
                    nextNs = Math.min(nextNs, nowNs + INTERVALS.delayNs(1));
                }
            }
        }
    }
}

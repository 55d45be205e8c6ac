package dev.starling.node.host;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.node.fleet.CallerProof;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Lets a machine that has only the fleet key join again. It reads the members' state, and then signs a list with itself. It works in either
 * world.
 */
public final class FleetRestorer {
    private final Peer peer;
    private final Identity key;
    private final Ticket own;
    private final Duration timeout;
    private final AtomicReference<FleetState> state = new AtomicReference<>(FleetState.NONE);
    private final ProfileHost host;
    private final FleetService service;

    private volatile boolean claimDelivered;

    /**
     * @param peer has this machine's identity
     * @param timeout the time limit for reaching a member
     */
    public FleetRestorer(Peer peer, Identity key, Ticket own, Duration timeout) {
        this.peer = peer;
        this.key = key;
        this.own = own;
        this.timeout = timeout;
        host = new ProfileHost(peer, () -> Contacts.NONE.with(Objects.requireNonNull(state.get())), _ -> {});
        service = new FleetService(host, this::update, _ -> {});
    }

    private FleetState update(UnaryOperator<FleetState> change) {
        return Objects.requireNonNull(state.updateAndGet(change));
    }

    private Membership known() {
        return host.refresh().fleet().membership().orElseThrow();
    }

    /**
     * Asks all the given machines, because a single one may have missed a removal, and returns what they know. This method blocks.
     *
     * @throws PeerException with {@code UNREACHABLE} if none has responded
     */
    public Membership fetch(List<Ticket> machines) {
        List<String> failures = askAll(machines, this::read);
        if (failures.size() == machines.size()) {
            throw new PeerException(
                    PeerException.Code.UNREACHABLE, "no member has sent the list (" + failures.getFirst() + ")");
        }
        if (known().entry(own.peerId()).filter(Member::removed).isPresent()) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, "the fleet has removed this machine's identity");
        }
        return known();
    }

    /**
     * Gives this machine its name, removes the member that has had it, and tells the connected members. This method blocks.
     *
     * @throws PeerException with {@code UNSUPPORTED} if this machine has the identity of a member with another name
     */
    public Membership claim(String name) {
        Membership fetched = known();
        Optional<Member> original = fetched.entry(own.peerId()).filter(one -> !one.hasName(name));
        if (original.isPresent()) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "this machine has the identity of the member "
                            + original.get().name()
                            + "; give it that name, or add --new-identity if its disk is a copy");
        }
        Membership freed = holderOf(fetched, name, own)
                .map(holder -> fetched.remove(key, own.peerId(), holder.id()))
                .orElse(fetched);
        update(before -> before.merge(freed).claim(key, name, own));
        update(claimed -> claimed.merge(claimed.membership().orElseThrow().confirm(peer.identity())));
        List<Ticket> connected =
                connected(known().members().stream().map(Member::ticket).toList());
        claimDelivered = askAll(connected, this::exchange).size() < connected.size();
        return known();
    }

    /** Returns whether {@link #claim} has reached a member. */
    public boolean isClaimDelivered() {
        return claimDelivered;
    }

    /** Returns the other member that has or has had a name. */
    public static Optional<Member> holderOf(Membership fleet, String name, Ticket own) {
        return fleet.members().stream()
                .filter(member -> member.hasName(name) && !member.id().equals(own.peerId()))
                .findFirst();
    }

    private List<Ticket> connected(List<Ticket> machines) {
        return machines.stream()
                .filter(machine ->
                        peer.connections().stream().anyMatch(one -> one.remote().equals(machine.peerId())))
                .toList();
    }

    /** Runs a request at all machines at once, and returns the reason for each failure. */
    private List<String> askAll(List<Ticket> machines, Predicate<Connection> request) {
        ProtocolHost protocols = ProtocolHost.of(peer);
        List<Pending<Optional<String>>> results = new ArrayList<>();
        for (Ticket machine : machines) {
            Pending<Optional<String>> result = protocols.pending();
            results.add(result);
            protocols.spawn("fleet", () -> result.complete(ask(machine, request)));
        }
        return results.stream()
                .flatMap(result -> result.await(timeout.plusMinutes(1)).orElse(Optional.of("no response")).stream())
                .toList();
    }

    private Optional<String> ask(Ticket machine, Predicate<Connection> request) {
        try {
            return request.test(machine.connect(peer, timeout))
                    ? Optional.empty()
                    : Optional.of(machine.peerId() + " is not in this fleet, or the fleet has removed this machine");
        } catch (PeerException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private boolean exchange(Connection connection) {
        return service.request(connection, known()).isPresent();
    }

    private boolean read(Connection connection) {
        try (Stream stream = connection.open(timeout, FleetService.READ_PROTOCOL)) {
            stream.timeout(timeout);
            stream.write(CallerProof.sign(key, key.publicKey(), peer.peerId()).toArray());
            Membership received = Membership.decode(Bytes.wrap(stream.readAll(Membership.ENCODED_BYTES_MAX)));
            if (!received.fleet().equals(key.publicKey())) {
                return false;
            }
            update(before -> before.join(own.peerId(), received));
            return true;
        } catch (PeerException | IllegalArgumentException failed) {
            return false;
        }
    }
}

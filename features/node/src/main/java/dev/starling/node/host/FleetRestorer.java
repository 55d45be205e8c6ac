package dev.starling.node.host;

import dev.starling.identity.Identity;
import dev.starling.node.fleet.FleetState;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/**
 * Lets a machine that has only the fleet key join again. It signs a list with itself under a provisional name, which any member accepts and
 * answers with the whole state. It works in either world.
 */
public final class FleetRestorer {
    private final Peer peer;
    private final Identity key;
    private final Ticket own;
    private final Duration timeout;
    private final AtomicReference<FleetState> state;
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
        state = new AtomicReference<>(FleetState.NONE.join(
                own.peerId(), Membership.create(key, "restored-" + Member.suffixOf(own.peerId()), own)));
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
        List<String> failures = exchangeWith(machines);
        if (failures.size() == machines.size()) {
            throw new PeerException(
                    PeerException.Code.UNREACHABLE, "no member has sent the list (" + failures.getFirst() + ")");
        }
        if (!known().isMember(own.peerId())) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, "the fleet has removed this machine's identity");
        }
        return known();
    }

    /** Gives this machine its name, removes the member that has had it, and tells the connected members. This method blocks. */
    public Membership claim(String name) {
        Membership fetched = known();
        Membership freed = holderOf(fetched, name, own)
                .map(holder -> fetched.remove(key, own.peerId(), holder.id()))
                .orElse(fetched);
        update(before -> before.merge(freed).claim(key, name, own));
        update(claimed -> claimed.merge(claimed.membership().orElseThrow().confirm(peer.identity())));
        List<Ticket> connected = known().members().stream()
                .filter(member ->
                        peer.connections().stream().anyMatch(one -> one.remote().equals(member.id())))
                .map(Member::ticket)
                .toList();
        claimDelivered = exchangeWith(connected).size() < connected.size();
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

    /** Returns the reason for each exchange that has failed. */
    private List<String> exchangeWith(List<Ticket> machines) {
        ProtocolHost protocols = ProtocolHost.of(peer);
        List<Pending<Optional<String>>> results = new ArrayList<>();
        for (Ticket machine : machines) {
            Pending<Optional<String>> result = protocols.pending();
            results.add(result);
            protocols.spawn("fleet", () -> result.complete(exchange(machine)));
        }
        return results.stream()
                .flatMap(result -> result.await(timeout.plusMinutes(1)).orElse(Optional.of("no response")).stream())
                .toList();
    }

    private Optional<String> exchange(Ticket machine) {
        try {
            return service.request(machine.connect(peer, timeout), known()).isPresent()
                    ? Optional.empty()
                    : Optional.of(machine.peerId() + " is not in this fleet, or the fleet has removed this machine");
        } catch (PeerException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}

package dev.starling.internal.host.connect;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Span;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.connect.ConnectRequest.Option;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.libp2p.peerstore.DefaultPeerBook;
import dev.starling.internal.libp2p.peerstore.PeerBookConfig;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.libp2p.PeerBook;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ConnectMachineTest implements ConnectMachine.Host, Env<ConnectOutput> {
    private static final PeerId PEER =
            Identity.generate(new SplittableRandom(1)).peerId();
    private static final Multiaddr ADDRESS = Multiaddr.parse("/ip4/11.0.0.1/tcp/4001");
    private static final Multiaddr PRIVATE = Multiaddr.parse("/ip4/10.0.0.1/tcp/4001");
    private static final Multiaddr NAME = Multiaddr.parse("/dns4/example.org/tcp/4001");
    private static final Multiaddr CIRCUIT = Multiaddr.parse("/ip4/11.0.0.2/tcp/4001/p2p-circuit");
    private static final Optional<IpAddress> STRANGER = Optional.of(IpAddress.parse("12.0.0.1"));
    private static final long TIMEOUT_NS = 30 * SECOND;

    private final PeerBook book = new DefaultPeerBook(PeerBookConfig.DEFAULT);
    private final List<ConnectOutput> outputs = new ArrayList<>();
    private @Nullable ConnectMachine machine;
    private long nowNs;
    private long token;
    private boolean joining;
    private boolean connected;

    private static ConnectRequest to(Multiaddr... addresses) {
        return new ConnectRequest(Optional.of(PEER), List.of(addresses), TIMEOUT_NS);
    }

    private List<ConnectOutput> start(ConnectRequest request) {
        machine = new ConnectMachine(request, this, nowNs);
        return feed(new ConnectInput.Tick());
    }

    private List<ConnectOutput> feed(ConnectInput input) {
        outputs.clear();
        Objects.requireNonNull(machine).handle(input, this);
        return List.copyOf(outputs);
    }

    private List<ConnectOutput> tickWhenDue() {
        nowNs = Objects.requireNonNull(machine).deadlineNs();
        return feed(new ConnectInput.Tick());
    }

    private List<ConnectOutput> failLastDial(CloseCode code) {
        return feed(new ConnectInput.Unreachable(
                token, "failed", List.of(new Attempt(ADDRESS, code.code, "it was " + code.code))));
    }

    private ConnectOutput dial(long number, Multiaddr... addresses) {
        return new ConnectOutput.Dial(
                new SwarmInput.Connect(number, Optional.of(PEER), List.of(addresses), false, TIMEOUT_NS - nowNs));
    }

    private static void assertFailure(List<ConnectOutput> last, String text) {
        assertThat(last.getLast())
                .isInstanceOfSatisfying(
                        ConnectOutput.Failed.class,
                        failed -> assertThat(failed.failure().cause()).hasMessageContaining(text));
    }

    @Test
    void ip_addresses_are_dialed_at_once_and_names_join_as_they_resolve() {
        assertThat(start(to(ADDRESS, NAME)))
                .containsExactly(dial(1, ADDRESS), new ConnectOutput.Resolve(2, List.of(NAME), TIMEOUT_NS));
        nowNs += 20 * MS;
        assertThat(feed(new ConnectInput.Resolved(NAME, List.of(PRIVATE)))).containsExactly(dial(3, PRIVATE));
        assertThat(feed(new ConnectInput.Reached(3)))
                .containsExactly(
                        new ConnectOutput.Abandon(1), new ConnectOutput.Abandon(2), new ConnectOutput.Connected());
    }

    @Test
    void a_name_from_a_stranger_does_not_lead_into_the_private_network() {
        start(to(NAME).suppliedBy(STRANGER));
        assertThat(feed(new ConnectInput.Resolved(NAME, List.of(PRIVATE))))
                .containsExactly(new ConnectOutput.AddressRejected());
    }

    @Test
    void a_silent_address_is_dialed_again_with_the_remaining_time() {
        start(to(ADDRESS).with(Option.TRUSTED));
        nowNs = 10 * SECOND;
        assertThat(failLastDial(CloseCode.TIMEOUT)).isEmpty();
        assertThat(tickWhenDue()).containsExactly(dial(2, ADDRESS));
        assertThat(nowNs).isEqualTo(11 * SECOND);
    }

    @Test
    void an_unanswered_name_is_resolved_again_with_the_remaining_time() {
        start(to(NAME).with(Option.TRUSTED));
        nowNs = 10 * SECOND;
        feed(new ConnectInput.NamesResolved(1, List.of("no answer"), /* unanswered= */ true));
        feed(new ConnectInput.Unreachable(2, "no address is known", List.of()));
        assertThat(tickWhenDue())
                .containsExactly(new ConnectOutput.Resolve(3, List.of(NAME), TIMEOUT_NS - 11 * SECOND));
    }

    @Test
    void a_refusal_ends_the_request_at_once() {
        start(to(ADDRESS).with(Option.TRUSTED));
        assertFailure(failLastDial(CloseCode.REFUSED), "it was refused");
    }

    @Test
    void a_silent_address_from_a_stranger_gets_one_round() {
        start(to(ADDRESS).suppliedBy(STRANGER));
        assertFailure(failLastDial(CloseCode.TIMEOUT), "it was timeout");
    }

    @Test
    void a_round_that_meets_only_the_backoff_does_not_hide_the_cause() {
        start(to(ADDRESS).with(Option.TRUSTED));
        failLastDial(CloseCode.TIMEOUT);
        tickWhenDue();
        nowNs = TIMEOUT_NS;
        assertFailure(failLastDial(CloseCode.BACKING_OFF), "it was timeout");
    }

    @Test
    void the_search_begins_after_the_head_start_and_each_address_that_it_finds_is_dialed_once() {
        start(to());
        assertThat(tickWhenDue()).containsExactly(new ConnectOutput.Search(PEER));
        assertThat(nowNs).isEqualTo(SECOND);
        assertThat(feed(new ConnectInput.Found(List.of(ADDRESS), STRANGER))).containsExactly(dial(2, ADDRESS));
        assertThat(feed(new ConnectInput.Found(List.of(ADDRESS), STRANGER))).isEmpty();
    }

    @Test
    void a_search_waits_for_the_bootstrap_peers_and_fails_when_none_is_expected() {
        joining = true;
        start(to());
        assertThat(feed(new ConnectInput.Unreachable(1, "no address is known", List.of())))
                .containsExactly(new ConnectOutput.Search(PEER));
        assertThat(feed(new ConnectInput.LookupEnded())).isEmpty();
        joining = false;
        assertFailure(feed(new ConnectInput.Tick()), "no address is known");
    }

    @Test
    void a_lookup_that_never_ends_is_named_at_the_deadline() {
        start(to());
        feed(new ConnectInput.Unreachable(1, "no address is known", List.of()));
        feed(new ConnectInput.LookupBegan());
        feed(new ConnectInput.LookupEnded());
        assertFailure(tickWhenDue(), "the lookup of its addresses did not finish in time");
        assertThat(nowNs).isEqualTo(TIMEOUT_NS);
    }

    @Test
    void a_peer_that_connects_while_its_name_fails_to_resolve_is_the_result() {
        start(to());
        feed(new ConnectInput.Unreachable(1, "no address is known", List.of()));
        feed(new ConnectInput.Found(List.of(NAME), STRANGER));
        feed(new ConnectInput.LookupEnded());
        connected = true;
        assertThat(feed(new ConnectInput.NamesResolved(2, List.of("no such name"), false)))
                .containsExactly(dial(3));
    }

    @Test
    void another_peer_at_an_address_from_a_search_does_not_hide_that_the_peer_is_offline() {
        start(to());
        feed(new ConnectInput.Unreachable(1, "no address is known", List.of()));
        feed(new ConnectInput.Found(List.of(ADDRESS), STRANGER));
        failLastDial(CloseCode.WRONG_PEER);
        feed(new ConnectInput.Found(List.of(CIRCUIT), Optional.empty()));
        feed(new ConnectInput.Unreachable(
                token, "failed", List.of(new Attempt(CIRCUIT, CloseCode.RELAY_NO_RESERVATION.code, "offline"))));
        assertThat(feed(new ConnectInput.LookupEnded()).getLast())
                .isInstanceOfSatisfying(
                        ConnectOutput.Failed.class,
                        failed -> assertThat(Subcode.NO_RESERVATION.is(
                                        failed.failure().cause()))
                                .isTrue());
    }

    @Test
    void a_cancelled_request_abandons_its_dial_and_its_search_and_sets_no_timer() {
        start(to());
        tickWhenDue();
        assertThat(feed(new ConnectInput.Cancel()))
                .containsExactly(
                        new ConnectOutput.Abandon(1), new ConnectOutput.StopSearch(), new ConnectOutput.Cancelled());
        assertThat(Objects.requireNonNull(machine).deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Override
    public long nextToken() {
        return ++token;
    }

    @Override
    public PeerBook peerStore() {
        return book;
    }

    @Override
    public boolean isConnected(PeerId peer) {
        return connected;
    }

    @Override
    public boolean isConfigured(Multiaddr address) {
        return false;
    }

    @Override
    public boolean isJoining() {
        return joining;
    }

    @Override
    public boolean awaitsIdentify() {
        return false;
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long epochMs() {
        return nowNs / MS;
    }

    @Override
    public RandomGenerator random() {
        throw new UnsupportedOperationException("a request needs no randomness");
    }

    @Override
    public Span span() {
        return Span.NONE;
    }

    @Override
    public void out(ConnectOutput output) {
        outputs.add(output);
    }
}

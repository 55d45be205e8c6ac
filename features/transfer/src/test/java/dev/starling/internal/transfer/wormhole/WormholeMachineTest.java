package dev.starling.internal.transfer.wormhole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.MailboxLimits;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.transfer.wormhole.mailbox.MailboxInput;
import dev.starling.internal.transfer.wormhole.mailbox.MailboxOutput;
import dev.starling.internal.transfer.wormhole.mailbox.MailboxServer;
import dev.starling.testing.TestEnv;
import dev.starling.transfer.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two sides, or more, and a server between them. */
class WormholeMachineTest {
    private static final WormholeInput CROWDED =
            new WormholeInput.Received("{\"type\":\"error\",\"error\":\"crowded\"}");
    private static final long STEP_NS = 10_000_000L;

    private MailboxServer server = new MailboxServer(MailboxLimits.DEFAULT, "be kind");
    private final List<Side> sides = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(7);
    private long nowNs;
    private long visitors;
    /** Out of a hundred connections, how many break at each message. */
    private int breaksPercent;

    private final class Side {
        final WormholeMachine machine;
        final List<WormholeOutput> told = new ArrayList<>();
        final List<Runnable> later = new ArrayList<>();
        final List<String> said = new ArrayList<>();
        long visitor = -1;

        Side(WormholePlan plan) {
            machine = new WormholeMachine(plan);
            sides.add(this);
            connect();
        }

        void give(WormholeInput input) {
            machine.handle(input, new TestEnv<>(nowNs, this::perform, random));
        }

        private void perform(WormholeOutput output) {
            switch (output) {
                case WormholeOutput.Connect connect -> later.add(this::connect);
                case WormholeOutput.Send(String text) -> {
                    said.add(text);
                    long from = visitor;
                    later.add(() -> toServer(new MailboxInput.Said(from, text)));
                }
                case WormholeOutput.Disconnect gone -> {
                    long from = visitor;
                    visitor = -1;
                    later.add(() -> toServer(new MailboxInput.Left(from)));
                }
                default -> told.add(output);
            }
        }

        private void connect() {
            visitor = visitors++;
            give(new WormholeInput.Connected());
            toServer(new MailboxInput.Joined(visitor));
        }

        void lose() {
            if (visitor >= 0) {
                toServer(new MailboxInput.Left(visitor));
                visitor = -1;
                give(new WormholeInput.Disconnected("the cable"));
            }
        }

        <T extends WormholeOutput> Optional<T> first(Class<T> kind) {
            return told.stream().filter(kind::isInstance).map(kind::cast).findFirst();
        }

        List<Object> heard() {
            return told.stream()
                    .filter(WormholeOutput.Heard.class::isInstance)
                    .<Object>map(one -> ((WormholeOutput.Heard) one).message())
                    .toList();
        }
    }

    private void toServer(MailboxInput input) {
        server.handle(input, new TestEnv<>(nowNs, this::fromServer, random));
    }

    private void fromServer(MailboxOutput output) {
        if (output instanceof MailboxOutput.Send(long visitor, String text)) {
            sides.stream()
                    .filter(side -> side.visitor == visitor)
                    .forEach(side -> side.later.add(() -> {
                        if (side.visitor == visitor) {
                            side.give(new WormholeInput.Received(text));
                        }
                    }));
        }
    }

    private void run(int seconds) {
        long until = nowNs + seconds * 1_000_000_000L;
        for (; nowNs < until; nowNs += STEP_NS) {
            for (Side side : List.copyOf(sides)) {
                if (side.machine.deadlineNs() <= nowNs) {
                    side.give(new WormholeInput.Tick());
                }
                List<Runnable> now = List.copyOf(side.later);
                side.later.clear();
                for (Runnable one : now) {
                    one.run();
                    if (random.nextInt(100) < breaksPercent && side.told.size() > 1) {
                        side.lose();
                    }
                }
            }
        }
    }

    private static WormholePlan sender() {
        return new WormholePlan(Optional.empty(), 2, false, false, false, false, Map.of("mine", 1L));
    }

    private static WormholePlan receiver(Code code) {
        return new WormholePlan(Optional.of(code), 2, true, false, true, false, Map.of());
    }

    private Side allocated() {
        Side sender = new Side(sender());
        run(1);
        return sender;
    }

    private static Code code(Side side) {
        return side.first(WormholeOutput.Named.class).orElseThrow().code();
    }

    @Test
    void a_code_still_serves_after_the_server_has_forgotten_everything() {
        Side sender = new Side(sender());
        run(1);
        sender.lose();
        server = new MailboxServer(MailboxLimits.DEFAULT, "");
        run(5);
        Side receiver = new Side(
                receiver(sender.first(WormholeOutput.Named.class).orElseThrow().code()));
        run(1);

        assertThat(sender.first(WormholeOutput.Agreed.class)).isPresent();
        assertThat(receiver.first(WormholeOutput.Agreed.class)).isPresent();
    }

    @Test
    void who_uses_a_code_again_waits_for_a_server_that_is_away() {
        Side again =
                new Side(new WormholePlan(Optional.of(new Code("1-aa-bb")), 2, false, true, false, false, Map.of()));
        again.lose();
        run(5);

        assertThat(again.first(WormholeOutput.Failed.class)).isEmpty();
        assertThat(server.mailboxes()).isEqualTo(1);
    }

    @Test
    void two_who_share_a_code_agree_on_keys_and_hear_each_other() {
        Side sender = allocated();
        assertThat(code(sender).text()).matches("[1-9]-[a-z]+-[a-z]+");
        assertThat(sender.first(WormholeOutput.Notice.class))
                .hasValue(new WormholeOutput.Notice("the mailbox server says: be kind"));
        sender.give(new WormholeInput.Say(Map.of("offer", "first")));
        Side receiver = new Side(receiver(code(sender)));
        run(1);
        sender.give(new WormholeInput.Say(Map.of("offer", "second")));
        receiver.give(new WormholeInput.Say(Map.of("answer", "yes")));
        run(1);
        WormholeOutput.Agreed there =
                receiver.first(WormholeOutput.Agreed.class).orElseThrow();
        WormholeOutput.Agreed here = sender.first(WormholeOutput.Agreed.class).orElseThrow();
        assertThat(there.keys().verifier()).isEqualTo(here.keys().verifier());
        assertThat(there.versions().get("mine")).isEqualTo(1L);
        assertThat(receiver.heard()).isEqualTo(List.of(Map.of("offer", "first"), Map.of("offer", "second")));
        assertThat(sender.heard()).isEqualTo(List.of(Map.of("answer", "yes")));

        sender.give(new WormholeInput.Close());
        receiver.give(new WormholeInput.Close());
        run(1);
        assertThat(sender.told).last().isEqualTo(new WormholeOutput.Closed());
        assertThat(receiver.told).last().isEqualTo(new WormholeOutput.Closed());
        assertThat(server.mailboxes()).isZero();
        assertThat(sender.machine.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Test
    void a_wrong_code_is_noticed_on_both_sides() {
        Side sender = allocated();
        Side guesser = new Side(receiver(new Code(code(sender).nameplate() + "-adroitness-aardvark")));
        run(1);
        assertThat(sender.first(WormholeOutput.Failed.class).orElseThrow().why())
                .isEqualTo(WormholeFailure.WRONG_CODE);
        assertThat(guesser.first(WormholeOutput.Failed.class).orElseThrow().why())
                .isEqualTo(WormholeFailure.WRONG_CODE);
        assertThat(sender.first(WormholeOutput.Agreed.class)).isEmpty();
    }

    @Test
    void a_third_one_is_refused_and_leaves_the_others_alone() {
        Side sender = allocated();
        Side second = new Side(receiver(code(sender)));
        // Before the first two have released the number.
        Side third = new Side(receiver(code(sender)));
        run(2);
        assertThat(List.of(second, third).stream()
                        .filter(side -> side.first(WormholeOutput.Agreed.class).isPresent()))
                .hasSize(1);
        assertThat(sender.first(WormholeOutput.Agreed.class)).isPresent();
    }

    @Test
    void a_receiver_learns_that_nobody_waits_there() {
        Side receiver = new Side(receiver(new Code("7-crossover-clockwork")));
        run(1);
        assertThat(receiver.first(WormholeOutput.NobodyYet.class)).isPresent();
        Side sender = new Side(new WormholePlan(
                Optional.of(new Code("7-crossover-clockwork")), 2, false, false, false, false, Map.of()));
        run(1);
        assertThat(sender.first(WormholeOutput.Agreed.class)).isPresent();
    }

    @Test
    void a_code_serves_again_once_its_number_is_free() {
        Side sender = allocated();
        Code code = code(sender);
        Side first = new Side(receiver(code));
        // At once, while the two still hold the number.
        Side again = new Side(new WormholePlan(Optional.of(code), 2, false, true, false, false, Map.of()));
        run(3);
        assertThat(first.first(WormholeOutput.Agreed.class)).isPresent();
        Side second = new Side(receiver(code));
        run(3);
        assertThat(again.first(WormholeOutput.Agreed.class)).isPresent();
        assertThat(second.first(WormholeOutput.Agreed.class)).isPresent();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void everything_arrives_once_and_in_order_however_often_the_server_is_lost(long seed) {
        new SplittableRandom(seed).ints(seed).forEach(skipped -> random.nextInt());
        Side sender = allocated();
        Side receiver = new Side(receiver(code(sender)));
        run(1);
        breaksPercent = 15;
        List<Object> said = new ArrayList<>();
        for (long number = 0; number < 20; number++) {
            said.add(Map.of("number", number));
            sender.give(new WormholeInput.Say(Map.of("number", number)));
            run(1);
        }
        breaksPercent = 0;
        run(120);
        assertThat(receiver.heard()).isEqualTo(said);
        sender.give(new WormholeInput.Close());
        run(2);
        assertThat(sender.told).last().isEqualTo(new WormholeOutput.Closed());
    }

    @Test
    void a_server_that_was_never_reached_is_given_up() {
        WormholeMachine machine = new WormholeMachine(sender());
        List<WormholeOutput> told = new ArrayList<>();
        machine.handle(new WormholeInput.Disconnected("refused"), new TestEnv<>(0, told::add));
        assertThat(told).containsExactly(new WormholeOutput.Failed(WormholeFailure.UNREACHABLE, "refused"));
    }

    private Side sharing(boolean expects) {
        return new Side(new WormholePlan(Optional.of(new Code("1-aa-bb")), 2, expects, false, true, false, Map.of()));
    }

    @Test
    void who_waits_for_several_claims_anew_and_gives_a_spoilt_place_up() {
        Side sender = sharing(false);
        run(4);
        assertThat(sender.said).filteredOn(text -> text.contains("claim")).hasSize(2);

        sender.give(CROWDED);
        assertThat(sender.said.getLast()).contains("release");
        Side receiver = sharing(true);
        run(3);
        assertThat(receiver.first(WormholeOutput.Agreed.class)).isPresent();

        sender.said.clear();
        run(40);
        assertThat(sender.said).isEmpty();
    }

    @Test
    void a_sender_that_has_waited_for_hours_reconnects_every_ten_minutes_and_is_still_found_at_once() {
        Side sender = sharing(false);
        run(2 * 3600);
        sender.said.clear();

        run(3600);

        assertThat(sender.said).filteredOn(text -> text.contains("\"bind\"")).hasSizeBetween(5, 6);
        Side receiver = sharing(true);
        run(1);
        assertThat(receiver.first(WormholeOutput.Agreed.class)).isPresent();
    }

    @Test
    void a_server_gets_no_second_guess_by_saying_that_it_is_crowded() {
        Side sender = sharing(false);
        sharing(true);
        run(1);
        sender.give(CROWDED);

        assertThat(sender.first(WormholeOutput.Failed.class)).isPresent();
    }

    @Test
    void being_crowded_once_is_forgotten_when_the_place_is_had_again() {
        Side sender = sharing(false);
        run(1);
        sender.give(CROWDED);
        run(130);
        sender.give(CROWDED);
        run(3);
        assertThat(sender.first(WormholeOutput.Failed.class)).isEmpty();
    }

    @Test
    void who_has_heard_a_first_word_keeps_his_connection_and_gives_up_after_a_minute() {
        Side killed = sharing(true);
        run(1);
        sides.remove(killed);
        Side sender = sharing(false);
        long connection = sender.visitor;
        run(59);
        assertThat(sender.visitor).isEqualTo(connection);
        run(2);
        assertThat(sender.first(WormholeOutput.Failed.class).orElseThrow().why())
                .isEqualTo(WormholeFailure.DESERTED);
    }

    @Test
    void time_without_the_server_is_not_held_against_the_other_side() {
        Side slow = sharing(true);
        run(1);
        sides.remove(slow);
        Side sender = sharing(false);
        run(1);
        sender.lose();
        nowNs += 100_000_000_000L;
        run(59);
        assertThat(sender.first(WormholeOutput.Failed.class)).isEmpty();
        run(2);
        assertThat(sender.first(WormholeOutput.Failed.class)).isPresent();
    }

    @Test
    void a_message_that_the_server_confirmed_and_then_lost_is_sent_again() {
        Side sender = new Side(sender());
        while (sender.said.stream().noneMatch(text -> text.contains("\"add\""))) {
            List<Runnable> now = List.copyOf(sender.later);
            sender.later.clear();
            now.forEach(Runnable::run);
        }
        // The snapshot has the claim, but not yet the first message.
        Bytes snapshot = server.snapshot();
        run(1);
        sender.lose();
        server = new MailboxServer(MailboxLimits.DEFAULT, "");
        assertThat(server.restore(snapshot, nowNs)).isTrue();
        run(5);
        sender.lose();
        run(5);
        Side receiver = new Side(receiver(code(sender)));
        run(1);

        assertThat(receiver.first(WormholeOutput.Agreed.class)).isPresent();
        assertThat(sender.said).filteredOn(text -> text.contains("\"pake\"")).hasSize(2);
    }
}

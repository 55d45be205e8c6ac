package dev.starling.internal.documents.rooms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.core.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** What browsers with y-webrtc say to find each other. */
class SignalMachineTest {
    private final SignalMachine signals = new SignalMachine(4);
    private final List<SignalOutput> out = new ArrayList<>();

    private final Env<SignalOutput> env = new Env<>() {
        @Override
        public long nowNs() {
            return 0;
        }

        @Override
        public long epochMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return RandomGenerator.getDefault();
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(SignalOutput output) {
            out.add(output);
        }
    };

    private void say(long visitor, String text) {
        out.clear();
        signals.handle(new SignalInput.Said(visitor, text), env);
    }

    @Test
    void what_one_publishes_all_in_the_room_get_here_and_elsewhere() {
        say(1, "{\"type\":\"subscribe\",\"topics\":[\"den\"]}");
        assertThat(out).containsExactly(new SignalOutput.Wanted("den", true));
        say(2, "{\"type\":\"subscribe\",\"topics\":[\"den\"]}");
        String announced = "{\"type\":\"publish\",\"topic\":\"den\",\"data\":{\"type\":\"announce\",\"from\":\"x\"}}";
        String told = announced.replaceFirst("}$", ",\"clients\":2}");
        say(1, announced);
        assertThat(out)
                .containsExactly(
                        new SignalOutput.Send(List.of(1L, 2L), told), new SignalOutput.Publish("den", announced));
        out.clear();
        signals.handle(new SignalInput.Heard("den", announced), env);
        assertThat(out).containsExactly(new SignalOutput.Send(List.of(1L, 2L), told));
        say(1, announced.replace("announce", "signal"));
        out.clear();
        signals.handle(new SignalInput.Joined("den"), env);
        assertThat(out)
                .as("who comes later learns who is here")
                .containsExactly(new SignalOutput.Publish("den", announced));
        say(1, "{\"type\":\"ping\"}");
        assertThat(out).containsExactly(new SignalOutput.Send(List.of(1L), "{\"type\":\"pong\"}"));
    }

    @Test
    void who_has_left_gets_nothing_and_empty_rooms_are_gone() {
        say(1, "{\"type\":\"subscribe\",\"topics\":[\"den\",\"attic\",\"cellar\"]}");
        assertThat(out).contains(new SignalOutput.Refused(RoomRefusal.TOO_MANY));
        say(1, "{\"type\":\"unsubscribe\",\"topics\":[\"attic\"]}");
        assertThat(out).containsExactly(new SignalOutput.Wanted("attic", false));
        out.clear();
        signals.handle(new SignalInput.Left(1), env);
        assertThat(out).containsExactly(new SignalOutput.Wanted("den", false));
        assertThat(signals.rooms()).isZero();
        say(2, "{\"type\":\"publish\",\"topic\":\"den\"}");
        assertThat(out).isEmpty();
    }

    @Test
    void nonsense_is_counted() {
        for (String text : List.of("", "[]", "{", "{\"type\":3}", "{\"type\":\"shout\"}")) {
            say(1, text);
            assertThat(out).as(text).containsExactly(new SignalOutput.Refused(RoomRefusal.MALFORMED));
        }
    }

    @Test
    void who_wants_many_rooms_leaves_some_for_those_who_have_none() {
        say(1, "{\"type\":\"subscribe\",\"topics\":[\"a\",\"b\",\"c\",\"d\"]}");
        say(2, "{\"type\":\"subscribe\",\"topics\":[\"den\"]}");
        assertThat(out).containsExactly(new SignalOutput.Wanted("den", true));
        say(3, "{\"type\":\"subscribe\",\"topics\":[\"attic\"]}");
        say(4, "{\"type\":\"subscribe\",\"topics\":[\"cellar\"]}");
        assertThat(out).containsExactly(new SignalOutput.Refused(RoomRefusal.TOO_MANY));
    }
}

package dev.starling.internal.transfer.wormhole.mailbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.MailboxLimits;
import dev.starling.core.Env;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.internal.transfer.wormhole.Vectors;
import dev.starling.testing.TestEnv;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Answers as magic-wormhole's own server has given them. */
class MailboxServerTest {
    private MailboxServer server = new MailboxServer(MailboxLimits.DEFAULT, "");
    private final Map<String, Long> numbers = new HashMap<>();
    private final Map<Long, ArrayDeque<Object>> got = new HashMap<>();
    private final Map<String, String> chosen = new HashMap<>();
    private long nowNs;
    private int changes;

    static Stream<JsonNode> mailboxServer() {
        return Vectors.of("mailboxServer");
    }

    private void give(MailboxInput input) {
        server.handle(input, new TestEnv<>(nowNs, this::perform));
    }

    private void perform(MailboxOutput output) {
        switch (output) {
            case MailboxOutput.Send(long visitor, String text) ->
                got.computeIfAbsent(visitor, number -> new ArrayDeque<>()).add(JsonValues.parse(text));
            case MailboxOutput.Dismiss(long visitor, String reason) ->
                got.computeIfAbsent(visitor, number -> new ArrayDeque<>()).add("end of connection");
            case MailboxOutput.Changed changed -> changes++;
        }
    }

    private long number(String who) {
        return numbers.computeIfAbsent(who, name -> (long) numbers.size());
    }

    /** With what the server has chosen in place of the names that stand for it. */
    private String said(JsonNode message) {
        String text = message.isString() ? message.asString() : message.toString();
        for (Map.Entry<String, String> one : chosen.entrySet()) {
            text = text.replace(one.getKey(), one.getValue());
        }
        return text;
    }

    private void expect(String who, JsonNode wanted) {
        if (wanted.isString()) {
            // That server acknowledges nothing where it breaks off.
            assertThat(got.getOrDefault(number(who), new ArrayDeque<>()).pollLast())
                    .isEqualTo(wanted.asString());
            return;
        }
        Object found = got.getOrDefault(number(who), new ArrayDeque<>()).poll();
        assertThat(found).as(who + " waits for " + wanted).isInstanceOf(Map.class);
        Map<?, ?> message = new LinkedHashMap<>((Map<?, ?>) found);
        message.remove("server_tx");
        message.remove("server_rx");
        learn("$nameplate", wanted, message.get("nameplate"));
        learn("$mailbox", wanted, message.get("mailbox"));
        assertThat(message).isEqualTo(JsonValues.parse(said(wanted)));
    }

    private void learn(String name, JsonNode wanted, Object value) {
        if (value instanceof String given && wanted.toString().contains(name)) {
            chosen.putIfAbsent(name, given);
        }
    }

    @ParameterizedTest
    @MethodSource
    void mailboxServer(JsonNode talk) {
        for (JsonNode step : talk.get("steps")) {
            String who = step.get("on").asString();
            if (step.has("do")) {
                give(
                        step.get("do").asString().equals("connect")
                                ? new MailboxInput.Joined(number(who))
                                : new MailboxInput.Left(number(who)));
            } else if (step.has("send")) {
                give(new MailboxInput.Said(number(who), said(step.get("send"))));
            } else {
                expect(who, step.get("got"));
            }
        }
    }

    private void says(String who, String text) {
        if (!numbers.containsKey(who)) {
            give(new MailboxInput.Joined(number(who)));
            give(new MailboxInput.Said(
                    number(who), "{\"type\":\"bind\",\"appid\":\"x\",\"side\":\"" + who.charAt(0) + "\"}"));
        }
        got.clear();
        give(new MailboxInput.Said(number(who), text));
    }

    private String last(String who) {
        return JsonValues.write(got.get(number(who)).peekLast());
    }

    @Test
    void what_waits_in_a_mailbox_is_there_after_a_restart() {
        says("a", "{\"type\":\"claim\",\"nameplate\":\"7\"}");
        String mailbox = (String) ((Map<?, ?>) got.get(number("a")).peekLast()).get("mailbox");
        says("a", "{\"type\":\"open\",\"mailbox\":\"" + mailbox + "\"}");
        says("a", "{\"type\":\"add\",\"phase\":\"pake\",\"body\":\"0a\"}");
        assertThat(changes).isPositive();
        MailboxServer next = new MailboxServer(MailboxLimits.DEFAULT, "");
        assertThat(next.restore(server.snapshot(), nowNs)).isTrue();
        server = next;
        numbers.put("gone", -1L);
        says("b", "{\"type\":\"claim\",\"nameplate\":\"7\"}");
        assertThat(last("b")).contains(mailbox);
        says("b", "{\"type\":\"open\",\"mailbox\":\"" + mailbox + "\"}");
        assertThat(last("b")).contains("\"body\":\"0a\"");
    }

    @Test
    void a_mailbox_that_nobody_is_connected_to_goes_after_a_while() {
        says("a", "{\"type\":\"claim\",\"nameplate\":\"7\"}");
        says("b", "{\"type\":\"open\",\"mailbox\":\"kept\"}");
        for (int minute = 0; minute < 30; minute++) {
            nowNs += Duration.ofMinutes(1).toNanos();
            if (server.deadlineNs() <= nowNs) {
                give(new MailboxInput.Tick());
            }
        }
        assertThat(server.mailboxes()).isEqualTo(1);
        give(new MailboxInput.Left(number("b")));
        nowNs += Duration.ofMinutes(20).toNanos();
        give(new MailboxInput.Tick());
        assertThat(server.mailboxes()).isZero();
        assertThat(server.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Test
    void nobody_fills_the_server_for_the_others() {
        server = new MailboxServer(
                MailboxLimits.DEFAULT
                        .mailboxes(2)
                        .mailboxBytes(1_000)
                        .bytes(1_500)
                        .idle(Duration.ofMinutes(1)),
                "");
        says("a", "{\"type\":\"open\",\"mailbox\":\"1\"}");
        says("a", "{\"type\":\"add\",\"phase\":\"0\",\"body\":\"" + "00".repeat(600) + "\"}");
        assertThat(last("a")).contains("too large for this server");
        says("b", "{\"type\":\"open\",\"mailbox\":\"2\"}");
        says("c", "{\"type\":\"open\",\"mailbox\":\"3\"}");
        assertThat(last("c")).contains("full");
    }
}

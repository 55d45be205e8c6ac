package dev.starling.internal.transfer.wormhole.transit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.transfer.wormhole.Vectors;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Answers as magic-wormhole's own relay has given them. */
class RelayDeskTest {
    private final RelayDesk desk = new RelayDesk();
    private final Map<String, Long> numbers = new HashMap<>();
    private final Map<Long, String> got = new HashMap<>();
    private final Map<Long, Long> joined = new HashMap<>();
    private final Map<Long, Boolean> ended = new HashMap<>();

    static Stream<JsonNode> transitRelay() {
        return Vectors.of("transitRelay");
    }

    private void perform(RelayDesk.Answer answer) {
        switch (answer) {
            case RelayDesk.Answer.Refuse(long connection, String line) -> {
                got.merge(connection, line, String::concat);
                ended.put(connection, true);
            }
            case RelayDesk.Answer.Spare(long connection) -> ended.put(connection, true);
            case RelayDesk.Answer.Join(long first, long second) -> {
                joined.put(first, second);
                joined.put(second, first);
                got.merge(first, TransitKeys.RELAYED, String::concat);
                got.merge(second, TransitKeys.RELAYED, String::concat);
            }
        }
    }

    @ParameterizedTest
    @MethodSource
    void transitRelay(JsonNode talk) {
        for (JsonNode step : talk.get("steps")) {
            long who = numbers.computeIfAbsent(step.get("on").asString(), name -> (long) numbers.size());
            if (step.has("send")) {
                String text = step.get("send").asString();
                if (joined.containsKey(who)) {
                    got.merge(joined.get(who), text, String::concat);
                } else {
                    desk.received(who, ByteBuffer.wrap(RelayDesk.bytes(text))).forEach(this::perform);
                }
            } else if (step.has("got")) {
                String wanted = step.get("got").asString();
                assertThat(got.getOrDefault(who, "")).startsWith(wanted);
                got.put(who, got.get(who).substring(wanted.length()));
            } else if (step.has("got end")) {
                assertThat(ended).containsKey(who);
            } else if (step.get("do").asString().equals("disconnect")) {
                desk.left(who);
                if (joined.containsKey(who)) {
                    ended.put(joined.get(who), true);
                }
            }
        }
    }
}

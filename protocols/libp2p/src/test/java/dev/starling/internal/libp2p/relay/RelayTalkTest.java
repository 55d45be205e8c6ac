package dev.starling.internal.libp2p.relay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Span;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** One stream of a relay: a message each way, then bytes as they are. */
final class RelayTalkTest {
    private static final PeerId PEER = Identity.generate(new Random(1)).peerId();

    /** What the machine has put out, as text; bytes in hexadecimal. */
    private final List<String> said = new ArrayList<>();

    private long nowNs;

    private final Env<LayerOutput<RelayMessage>> env = new Env<>() {
        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(LayerOutput<RelayMessage> output) {
            said.add(
                    switch (output) {
                        case LayerOutput.Down<RelayMessage>(ByteBuffer data) -> "down " + hex(data);
                        case LayerOutput.Up<RelayMessage>(ByteBuffer data) ->
                            "up " + StandardCharsets.US_ASCII.decode(data);
                        case LayerOutput.Ready<RelayMessage>(RelayMessage message) -> "ready " + message.kind();
                        case LayerOutput.End<RelayMessage>() -> "end";
                        case LayerOutput.Fail<RelayMessage>(String code, String reason) -> "fail " + code;
                    });
        }
    };

    private static String hex(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        return Bytes.wrap(bytes).hex();
    }

    private void hears(RelayTalk talk, ByteBuffer data) {
        talk.handle(new LayerInput.FromBelow(data), env);
    }

    private static ByteBuffer followedBy(ByteBuffer message, String text) {
        return ByteBuffer.allocate(message.remaining() + text.length())
                .put(message)
                .put(text.getBytes(StandardCharsets.US_ASCII))
                .flip();
    }

    private static ByteBuffer ok() {
        return RelayTalk.framed(RelayCodec.HOP, RelayMessage.answer(RelayStatus.OK, CircuitLimit.NONE));
    }

    @Test
    void bytes_right_behind_the_answer_belong_to_the_connection() {
        RelayTalk talk = RelayTalk.asking(RelayCodec.HOP, RelayMessage.connect(PEER, CircuitLimit.NONE, List.of()));
        talk.handle(new LayerInput.Begin(), env);
        said.clear();
        hears(talk, followedBy(ok(), "hello"));
        assertThat(said).containsExactly("ready STATUS", "up hello");
        assertThat(talk.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Test
    void a_message_may_come_byte_by_byte() {
        RelayTalk talk = RelayTalk.answering(RelayCodec.STOP);
        talk.handle(new LayerInput.Begin(), env);
        ByteBuffer message =
                RelayTalk.framed(RelayCodec.STOP, RelayMessage.connect(PEER, CircuitLimit.NONE, List.of()));
        while (message.hasRemaining()) {
            hears(talk, ByteBuffer.wrap(new byte[] {message.get()}));
        }
        assertThat(said).containsExactly("ready CONNECT");
    }

    @Test
    void an_answer_that_is_not_ok_names_its_code() {
        RelayTalk talk = RelayTalk.asking(RelayCodec.HOP, RelayMessage.connect(PEER, CircuitLimit.NONE, List.of()));
        talk.handle(new LayerInput.Begin(), env);
        said.clear();
        hears(
                talk,
                RelayTalk.framed(RelayCodec.HOP, RelayMessage.answer(RelayStatus.NO_RESERVATION, CircuitLimit.NONE)));
        assertThat(said).containsExactly("fail relay-no-reservation");
    }

    @Test
    void whoever_asks_with_nonsense_is_told_so_and_nothing_more_is_read() {
        for (String nonsense : List.of("00", "ff7f", "8000", "020207", "0108")) {
            said.clear();
            RelayTalk talk = RelayTalk.answering(RelayCodec.HOP);
            talk.handle(new LayerInput.Begin(), env);
            hears(talk, buffer(nonsense));
            hears(talk, buffer("0102030405"));
            // MALFORMED_MESSAGE is 400.
            assertThat(said).as(nonsense).containsExactly("down 05" + "080228" + "9003", "end");
        }
    }

    private static ByteBuffer buffer(String hex) {
        return ByteBuffer.wrap(Bytes.fromHex(hex).toArray());
    }

    @Test
    void who_says_nothing_holds_the_stream_for_half_a_minute() {
        RelayTalk talk = RelayTalk.answering(RelayCodec.HOP);
        talk.handle(new LayerInput.Begin(), env);
        nowNs = talk.deadlineNs();
        assertThat(nowNs).isEqualTo(RelayTalk.TIMEOUT_NS);
        talk.handle(new LayerInput.Tick(), env);
        assertThat(said).containsExactly("fail relay-timeout");
    }
}

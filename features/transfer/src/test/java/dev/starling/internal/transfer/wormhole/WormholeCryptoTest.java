package dev.starling.internal.transfer.wormhole;

import static dev.starling.internal.transfer.wormhole.Vectors.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.SecretBox;
import dev.starling.internal.core.crypto.Spake2;
import dev.starling.internal.transfer.wormhole.transit.TransitKeys;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Keys, boxes and lines, as magic-wormhole has them. */
class WormholeCryptoTest {
    static Stream<JsonNode> spake2() {
        return Vectors.of("spake2");
    }

    static Stream<JsonNode> spake2Refused() {
        return Vectors.of("spake2Refused");
    }

    private static Spake2 side(JsonNode vector, JsonNode random) {
        return new Spake2(
                WormholeKeys.ascii(vector.get("password").asString()),
                WormholeKeys.ascii(vector.get("identity").asString()),
                bytes(random));
    }

    @ParameterizedTest
    @MethodSource
    void spake2(JsonNode vector) {
        Spake2 a = side(vector, vector.get("a").get("random"));
        Spake2 b = side(vector, vector.get("b").get("random"));
        assertThat(a.message()).isEqualTo(bytes(vector.get("a").get("message")));
        assertThat(b.message()).isEqualTo(bytes(vector.get("b").get("message")));
        assertThat(a.key(b.message())).isEqualTo(bytes(vector.get("key")));
        assertThat(b.key(a.message())).isEqualTo(bytes(vector.get("key")));
    }

    @ParameterizedTest
    @MethodSource
    void spake2Refused(JsonNode vector) {
        Spake2 own = side(vector, vector.get("random"));
        assertThat(own.message()).isEqualTo(bytes(vector.get("own")));
        assertThat(own.key(bytes(vector.get("other")))).isNull();
    }

    @Test
    void keys_are_derived_by_purpose_and_phase() {
        Vectors.of("keys")
                .forEach(vector -> assertThat(Hashes.hkdfSha256(
                                bytes(vector.get("key")),
                                bytes(vector.get("purpose")),
                                vector.get("length").asInt()))
                        .isEqualTo(bytes(vector.get("out"))));
        Vectors.of("phaseKeys")
                .forEach(vector -> assertThat(new WormholeKeys(bytes(vector.get("key")))
                                .phase(
                                        vector.get("side").asString(),
                                        vector.get("phase").asString()))
                        .isEqualTo(bytes(vector.get("out"))));
    }

    @Test
    void boxes_are_those_of_nacl() {
        Vectors.of("boxes").forEach(vector -> {
            SecretBox box = new SecretBox(bytes(vector.get("key")));
            if (vector.has("broken")) {
                assertThat(box.open(bytes(vector.get("box")))).isNull();
                return;
            }
            byte[] message = Vectors.plaintext(vector);
            byte[] sealed = box.seal(bytes(vector.get("nonce")), message);
            Vectors.isSealed(sealed, vector, "box");
            assertThat(box.open(sealed)).isEqualTo(message);
            for (int at : new int[] {0, 24, sealed.length - 1}) {
                byte[] altered = sealed.clone();
                altered[at] ^= 1;
                assertThat(box.open(altered)).isNull();
            }
            assertThat(box.open(Arrays.copyOf(sealed, 39))).isNull();
        });
    }

    @Test
    void the_keys_of_recorded_sessions_come_out() {
        Vectors.of("sessions").forEach(session -> {
            JsonNode sender = session.get("sender");
            if (!sender.has("key")) {
                return;
            }
            WormholeKeys keys = new WormholeKeys(bytes(sender.get("key")));
            assertThat(keys.verifier()).isEqualTo(Bytes.wrap(bytes(sender.get("verifier"))));
            if (sender.has("transitKey")) {
                assertThat(keys.transit().greeting(true))
                        .isEqualTo(new TransitKeys(bytes(sender.get("transitKey"))).greeting(true));
            }
            for (JsonNode message : session.path("messages")) {
                JsonNode writer = message.get("side").equals(sender.get("side")) ? sender : session.get("receiver");
                if (!writer.has("key")) {
                    // That program does not tell its own.
                    continue;
                }
                SecretBox box = new SecretBox(new WormholeKeys(bytes(writer.get("key")))
                        .phase(
                                message.get("side").asString(),
                                message.get("phase").asString()));
                assertThat(box.open(bytes(message.get("body"))))
                        .asString(StandardCharsets.UTF_8)
                        .isEqualTo(message.get("plaintext").asString());
            }
        });
    }

    @Test
    void stamps_cost_what_is_asked_for() {
        Vectors.of("hashcash")
                .forEach(vector -> assertThat(Hashcash.isValid(
                                vector.get("stamp").asString(),
                                vector.get("bits").asInt(),
                                vector.get("resource").asString()))
                        .isEqualTo(vector.get("valid").asBoolean()));
        String made = Hashcash.mint(8, "here", 0, new SplittableRandom(1));
        assertThat(made).startsWith("1:8:700101:here::");
        assertThat(Hashcash.isValid(made, 8, "here")).isTrue();
        assertThat(Hashcash.isValid(made, 8, "there")).isFalse();
    }
}

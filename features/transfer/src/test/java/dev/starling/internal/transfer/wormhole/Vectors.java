package dev.starling.internal.transfer.wormhole;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** What magic-wormhole's programs have said to each other on loopback, and what they calculated; or what {@code -Dwormhole.vectors=FILE} says. */
public final class Vectors {
    private static final JsonNode ALL = read();

    private Vectors() {}

    private static JsonNode read() {
        String other = System.getProperty("wormhole.vectors");
        try (InputStream file = other == null
                ? Vectors.class.getResourceAsStream("/wormhole-vectors.json")
                : Files.newInputStream(Path.of(other))) {
            return new ObjectMapper().readTree(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Stream<JsonNode> of(String name) {
        return StreamSupport.stream(ALL.get(name).spliterator(), false);
    }

    public static byte[] bytes(JsonNode hex) {
        return Bytes.fromHex(hex.asString()).toArray();
    }

    public static byte[] plaintext(JsonNode vector) {
        if (vector.has("plaintext")) {
            return bytes(vector.get("plaintext"));
        }
        byte[] pattern = new byte[vector.get("size").asInt()];
        for (int i = 0; i < pattern.length; i++) {
            pattern[i] = (byte) (i * 7 + i / 256);
        }
        return pattern;
    }

    /** Long ones are given by their hash. */
    public static void isSealed(byte[] found, JsonNode vector, String field) {
        if (vector.has(field)) {
            assertThat(found).isEqualTo(bytes(vector.get(field)));
        } else {
            assertThat(Hashes.sha256(found)).isEqualTo(bytes(vector.get(field + "Sha256")));
        }
    }
}

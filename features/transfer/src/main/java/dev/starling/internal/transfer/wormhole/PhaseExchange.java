package dev.starling.internal.transfer.wormhole;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.crypto.SecretBox;
import dev.starling.internal.core.crypto.Spake2;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.transfer.Code;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The phases that two sides exchange in a mailbox: the SPAKE2 message, the version message, and then the numbered
 * application messages. The server may reorder and repeat them.
 */
final class PhaseExchange {
    private static final String PAKE = "pake";
    private static final String VERSION = "version";
    private static final int PHASES_MAX = 1_000;

    private final String side;
    private final Map<String, @Nullable Object> versions;
    private final Spake2 pake;
    private @Nullable WormholeKeys keys;
    private boolean agreed;

    /**
     * The messages that the server has not echoed yet, by phase. The next field has the phases that were sent on this
     * connection.
     */
    private final Map<String, String> unconfirmed = new LinkedHashMap<>();

    private final Set<String> sent = new HashSet<>();
    /** Messages that the server confirmed on an earlier connection, and those it has confirmed on this one, by phase. */
    private final Map<String, String> confirmedEarlier = new LinkedHashMap<>();

    private final Map<String, String> confirmedNow = new LinkedHashMap<>();
    private final List<Map<String, @Nullable Object>> waiting = new ArrayList<>();
    private long nextOutgoingPhase;
    /** The messages that arrived out of order, by phase. */
    private final Map<String, String> outOfOrder = new HashMap<>();

    private final Set<String> seen = new HashSet<>();
    private long nextIncomingPhase;

    private boolean deferring;

    /** @param defers whether the SPAKE2 message waits for the other side's first message */
    PhaseExchange(Code code, String side, Map<String, @Nullable Object> versions, boolean defers, Env<?> env) {
        deferring = defers;
        this.side = side;
        this.versions = versions;
        byte[] random = new byte[Spake2.RANDOM_BYTES];
        env.random().nextBytes(random);
        pake = new Spake2(
                WormholeKeys.ascii(Normalizer.normalize(code.text(), Normalizer.Form.NFC)),
                WormholeKeys.ascii(WormholeKeys.APPLICATION),
                random);
        queuePake();
    }

    /** Queues the SPAKE2 message. It is called again for a new mailbox. */
    void queuePake() {
        if (deferring) {
            return;
        }
        unconfirmed.put(
                PAKE,
                Bytes.utf8(JsonValues.write(
                                Map.of("pake_v1", Bytes.wrap(pake.message()).hex())))
                        .hex());
    }

    /** Returns whether this side has sent nothing, because it waits for the other side's first message. */
    boolean isDeferring() {
        return deferring;
    }

    boolean isAgreed() {
        return agreed;
    }

    /** Prepares for a new connection, on which all unconfirmed messages are sent again. */
    void onReconnect() {
        sent.clear();
        confirmedEarlier.putAll(confirmedNow);
        confirmedNow.clear();
    }

    /** Returns whether the server has yet to show that it still has a message which it confirmed on an earlier connection. */
    boolean isInDoubt() {
        return !confirmedEarlier.isEmpty();
    }

    /**
     * Handles the end of the server's replay. A message that was missing from it was lost in a restart, and is sent
     * again.
     */
    void replayed() {
        unconfirmed.putAll(confirmedEarlier);
        confirmedEarlier.clear();
    }

    /** Returns the messages to send now, by phase, and marks them as sent. */
    Map<String, String> unsent() {
        Map<String, String> now = new LinkedHashMap<>(unconfirmed);
        now.keySet().removeAll(sent);
        sent.addAll(now.keySet());
        return now;
    }

    void confirmed(String phase) {
        for (Map<String, String> awaited : List.of(unconfirmed, confirmedEarlier)) {
            String body = awaited.remove(phase);
            if (body != null) {
                confirmedNow.put(phase, body);
            }
        }
    }

    void send(Map<String, @Nullable Object> message, Env<?> env) {
        if (agreed) {
            seal(String.valueOf(nextOutgoingPhase++), message, env);
        } else {
            waiting.add(message);
        }
    }

    private void seal(String phase, Map<String, @Nullable Object> message, Env<?> env) {
        WormholeKeys present = keys;
        if (present == null) {
            throw new IllegalStateException("cannot encrypt before the key exchange");
        }
        byte[] nonce = new byte[SecretBox.NONCE_BYTES];
        env.random().nextBytes(nonce);
        byte[] box = new SecretBox(present.phase(side, phase))
                .seal(nonce, Bytes.utf8(JsonValues.write(message)).backingArray());
        unconfirmed.put(phase, Bytes.wrap(box).hex());
    }

    /** Handles a message from the other side. */
    Optional<WormholeFailure> received(String by, String phase, String body, Env<? super WormholeOutput> env) {
        if (!seen.add(phase)) {
            return Optional.empty();
        }
        if (seen.size() > PHASES_MAX) {
            return Optional.of(WormholeFailure.NONSENSE);
        }
        if (deferring) {
            deferring = false;
            queuePake();
        }
        outOfOrder.put(phase, body);
        if (keys == null) {
            String first = outOfOrder.remove(PAKE);
            if (first == null) {
                return Optional.empty();
            }
            if (!agree(first)) {
                return Optional.of(WormholeFailure.WRONG_CODE);
            }
            seal(VERSION, Map.of("app_versions", versions), env);
        }
        if (!agreed) {
            String second = outOfOrder.remove(VERSION);
            if (second == null) {
                return Optional.empty();
            }
            Optional<Map<?, ?>> versionMessage = open(by, VERSION, second);
            if (versionMessage.isEmpty()) {
                return Optional.of(WormholeFailure.WRONG_CODE);
            }
            agreed = true;
            Map<?, ?> theirs = versionMessage.get().get("app_versions") instanceof Map<?, ?> of ? of : Map.of();
            env.out(new WormholeOutput.Agreed(Objects.requireNonNull(keys), theirs));
            waiting.forEach(message -> seal(String.valueOf(nextOutgoingPhase++), message, env));
            waiting.clear();
        }
        return deliverInOrder(by, env);
    }

    private Optional<WormholeFailure> deliverInOrder(String by, Env<? super WormholeOutput> env) {
        while (true) {
            String phase = String.valueOf(nextIncomingPhase);
            String next = outOfOrder.remove(phase);
            if (next == null) {
                return Optional.empty();
            }
            Optional<Map<?, ?>> message = open(by, phase, next);
            if (message.isEmpty()) {
                return Optional.of(WormholeFailure.WRONG_CODE);
            }
            nextIncomingPhase++;
            env.out(new WormholeOutput.Heard(message.get()));
        }
    }

    private boolean agree(String body) {
        byte[] key = null;
        if (parse(body) instanceof Map<?, ?> message && message.get("pake_v1") instanceof String theirs) {
            key = hex(theirs).map(pake::key).orElse(null);
        }
        keys = key == null ? null : new WormholeKeys(key);
        return key != null;
    }

    private Optional<Map<?, ?>> open(String by, String phase, String body) {
        WormholeKeys present = Objects.requireNonNull(keys);
        byte[] plain = hex(body)
                .map(box -> new SecretBox(present.phase(by, phase)).open(box))
                .orElse(null);
        return plain != null && json(plain) instanceof Map<?, ?> message ? Optional.of(message) : Optional.empty();
    }

    private static @Nullable Object parse(String body) {
        return hex(body).map(PhaseExchange::json).orElse(null);
    }

    private static @Nullable Object json(byte[] text) {
        return JsonValues.parse(Bytes.wrap(text).text());
    }

    private static Optional<byte[]> hex(String text) {
        try {
            return Optional.of(Bytes.fromHex(text).backingArray());
        } catch (IllegalArgumentException wrong) {
            return Optional.empty();
        }
    }
}

package dev.starling.internal.transfer.wormhole;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.transfer.Code;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a wormhole client. It meets the other side at a mailbox server, runs the key exchange with the
 * code as password, and exchanges encrypted messages. After a reconnection, it repeats everything that the server may
 * have lost.
 *
 * <ul>
 *   <li>A restarted server may have lost a message that it had already echoed. After it reopens a mailbox, a client sends {@code ping}, and
 *       repeats those of its messages that the server has not replayed before the {@code pong}.
 *   <li>A client that is rejected as the third party in a mailbox releases its claim. It retries for two minutes, with growing jitter.
 *   <li>Starling's server gives the slot of a side that disconnected before its first message to the next side that claims the nameplate.
 *   <li>After such a rejection, magic-wormhole's server also locks out the first two clients unless they have opened the mailbox. A
 *       receiver, or a sender with several receivers, therefore reconnects periodically while it has no partner, and starts over if it is
 *       rejected. Starling's mailbox server does not lock out the first two clients.
 * </ul>
 */
public final class WormholeMachine implements Machine<WormholeInput, WormholeOutput> {
    private static final int SIDE_BYTES = 5;
    private static final int ID_BYTES = 2;
    private static final long FIRST_WAIT_NS = SECOND;
    private static final long WAIT_MAX_NS = 60 * SECOND;
    /** The interval for polling the nameplate of a code that is being reused. */
    private static final long POLL_NS = SECOND / 5;
    /**
     * The previous receiver releases the nameplate at once. If it is still claimed after this time, the other side is
     * waiting there.
     */
    private static final long TAKEN_NS_MAX = 2 * SECOND;
    /** The time for which other clients may occupy the code before it counts as invalid. */
    private static final long CROWDED_NS_MAX = 120 * SECOND;

    /** A client that was refused retries within half the time that it has waited, but at most after this delay. */
    private static final long RETRY_JITTER_NS_MAX = 8 * SECOND;
    /**
     * The first interval for reconnecting. If a third client arrives between the second one's claim and open,
     * magic-wormhole's server locks the mailbox, and a waiting client learns that only by reconnecting.
     */
    private static final long FIRST_CHECK_NS = 3 * SECOND;

    private static final long CHECK_NS_MAX = 30 * SECOND;
    /** The interval grows to the waiting time divided by this number, which limits the load on the public server. */
    private static final int WAITED_PER_CHECK = 10;

    private static final long RARE_CHECK_NS_MAX = 600 * SECOND;
    /** The timeout for key confirmation. The other side responds at once unless it has left or used a wrong code. */
    private static final long CONFIRMED_NS_MAX = 60 * SECOND;
    /** Servers allocate the numbers below this first, and reassign each as soon as it is free. */
    private static final int LASTING_FROM = 1_000;
    /** The client name and version that are sent to the server. */
    private static final List<Object> CLIENT = List.of("starling", "0.1");

    private final WormholePlan plan;
    private String side = "";
    private Optional<Code> code;
    private @Nullable String mailbox;
    private @Nullable PhaseExchange exchange;

    private boolean connected;
    private boolean welcomed;
    /** Whether the server was reached at least once. Only then does the machine retry after a failure. */
    private boolean serverReached;

    private boolean released;
    private boolean closing;
    private boolean finished;
    private boolean crowdingReported;
    private long waitNs = FIRST_WAIT_NS;
    private long checkNs = FIRST_CHECK_NS;
    private long deadlineNs = Env.NEVER;
    private long takenSinceNs = Env.NEVER;
    private long waitingSinceNs = Env.NEVER;
    private long freeSinceNs = Env.NEVER;
    private long crowdedSinceNs = Env.NEVER;
    private long confirmedByNs = Env.NEVER;
    /** The application messages that were queued before the mailbox was claimed. */
    private final List<Map<String, @Nullable Object>> early = new ArrayList<>();

    public WormholeMachine(WormholePlan plan) {
        this.plan = plan;
        code = plan.code();
        serverReached = plan.again();
    }

    @Override
    public long deadlineNs() {
        return finished ? Env.NEVER : Math.min(deadlineNs, confirmedByNs);
    }

    @Override
    public void handle(WormholeInput input, Env<? super WormholeOutput> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case WormholeInput.Connected c -> {
                connected = true;
                welcomed = false;
            }
            case WormholeInput.Received(String text) -> received(text, env);
            case WormholeInput.Disconnected(String reason) -> disconnected(reason, env);
            case WormholeInput.Tick t -> tick(env);
            case WormholeInput.Say(Map<String, @Nullable Object> message) -> {
                if (exchange == null) {
                    early.add(message);
                } else {
                    exchange.send(message, env);
                    flush(env);
                }
            }
            case WormholeInput.Close c -> close(env);
        }
    }

    // ---- the connection

    private void disconnected(String reason, Env<? super WormholeOutput> env) {
        connected = false;
        welcomed = false;
        // The key confirmation may arrive while this client is disconnected.
        confirmedByNs = Env.NEVER;
        if (!serverReached) {
            fail(WormholeFailure.UNREACHABLE, reason, env);
        } else {
            // Add 25 % jitter, so that the clients of a restarted server do not all reconnect at once.
            deadlineNs = env.nowNs() + waitNs * 3 / 4 + env.random().nextLong(waitNs / 2);
            waitNs = Math.min(WAIT_MAX_NS, waitNs * 3 / 2);
        }
    }

    private void tick(Env<? super WormholeOutput> env) {
        if (env.nowNs() >= confirmedByNs) {
            fail(
                    WormholeFailure.DESERTED,
                    (plan.expects() ? "the other side has probably stopped: it" : "another client used this code but")
                            + " did not respond for a minute; the code is no longer valid, so create a new one",
                    env);
            return;
        }
        if (env.nowNs() < deadlineNs) {
            return;
        }
        deadlineNs = Env.NEVER;
        if (!connected) {
            env.out(new WormholeOutput.Connect());
        } else if (welcomed && mailbox == null) {
            request("list", Map.of(), env);
        } else if (welcomed && !closing && !released) {
            checkNs = Math.min(CHECK_NS_MAX, checkNs * 3 / 2);
            connected = false;
            welcomed = false;
            env.out(new WormholeOutput.Disconnect());
            env.out(new WormholeOutput.Connect());
        }
    }

    private void checkLater(Env<? super WormholeOutput> env) {
        boolean checks = !released && (plan.shared() || plan.lasting());
        waitingSinceNs = Math.min(waitingSinceNs, env.nowNs());
        long intervalNs = Math.clamp(
                (env.nowNs() - waitingSinceNs) / WAITED_PER_CHECK,
                plan.shared() ? checkNs : CHECK_NS_MAX,
                RARE_CHECK_NS_MAX);
        deadlineNs = checks ? env.nowNs() + intervalNs : Env.NEVER;
    }

    private long retryJitterNs(Env<? super WormholeOutput> env) {
        return crowdedSinceNs != Env.NEVER
                ? env.random().nextLong(1 + Math.min(RETRY_JITTER_NS_MAX, (env.nowNs() - crowdedSinceNs) / 2))
                : 0;
    }

    private void request(String type, Map<String, ?> fields, Env<? super WormholeOutput> env) {
        Map<String, Object> message = new LinkedHashMap<>();
        message.put("type", type);
        byte[] id = new byte[ID_BYTES];
        env.random().nextBytes(id);
        message.put("id", Bytes.wrap(id).hex());
        message.putAll(fields);
        env.out(new WormholeOutput.Send(JsonValues.write(message)));
    }

    private void fail(WormholeFailure why, String reason, Env<? super WormholeOutput> env) {
        if (connected) {
            if (welcomed && mailbox != null) {
                request("close", Map.of("mailbox", mailbox, "mood", mood(why)), env);
            }
            env.out(new WormholeOutput.Disconnect());
        }
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new WormholeOutput.Failed(why, reason));
    }

    private static String mood(WormholeFailure why) {
        return why == WormholeFailure.WRONG_CODE ? "scary" : "errory";
    }

    // ---- messages from the server

    private void received(String text, Env<? super WormholeOutput> env) {
        Object parsed = JsonValues.parse(text);
        if (!(parsed instanceof Map<?, ?> message) || !(message.get("type") instanceof String type)) {
            fail(
                    WormholeFailure.NONSENSE,
                    "the mailbox server sent a message that is not a JSON object with a type; check the server's URL",
                    env);
            return;
        }
        switch (type) {
            case "welcome" -> welcome(message.get("welcome") instanceof Map<?, ?> fields ? fields : Map.of(), env);
            case "nameplates" -> nameplates(message, env);
            case "allocated" -> allocated(message, env);
            case "claimed" -> claimed(message, env);
            case "message" -> message(message, env);
            case "pong" -> {
                if (exchange != null && !closing) {
                    crowdedSinceNs = Env.NEVER;
                    exchange.replayed();
                    flush(env);
                }
            }
            case "closed" -> {
                finished = true;
                env.out(new WormholeOutput.Disconnect());
                env.out(new WormholeOutput.Closed());
            }
            case "error" -> error(String.valueOf(message.get("error")), env);
            default -> {
                // Ignore ack, released, and the types of later servers.
            }
        }
    }

    private void welcome(Map<?, ?> fields, Env<? super WormholeOutput> env) {
        if (fields.get("error") instanceof String error) {
            fail(WormholeFailure.REFUSED, "the mailbox server says: " + error, env);
            return;
        }
        if (fields.get("motd") instanceof String notice && !serverReached) {
            env.out(new WormholeOutput.Notice("the mailbox server says: " + notice));
        }
        if (fields.get("permission-required") instanceof Map<?, ?> wanted && !permitted(wanted, env)) {
            return;
        }
        serverReached = true;
        welcomed = true;
        waitNs = FIRST_WAIT_NS;
        if (side.isEmpty()) {
            side = newSide(env);
        }
        request("bind", Map.of("appid", WormholeKeys.APPLICATION, "side", side, "client_version", CLIENT), env);
        resume(env);
    }

    private static String newSide(Env<? super WormholeOutput> env) {
        byte[] bytes = new byte[SIDE_BYTES];
        env.random().nextBytes(bytes);
        return Bytes.wrap(bytes).hex();
    }

    private boolean permitted(Map<?, ?> wanted, Env<? super WormholeOutput> env) {
        if (wanted.containsKey("none")) {
            return true;
        }
        if (wanted.get("hashcash") instanceof Map<?, ?> cost
                && cost.get("bits") instanceof Long bits
                && cost.get("resource") instanceof String resource
                && bits <= Hashcash.BITS_MAX) {
            String stamp = Hashcash.mint(bits.intValue(), resource, env.epochMs(), env.random());
            request("submit-permissions", Map.of("method", "hashcash", "stamp", stamp), env);
            return true;
        }
        fail(
                WormholeFailure.REFUSED,
                "the mailbox server requires a kind of permission that"
                        + " Starling does not support; use another mailbox server",
                env);
        return false;
    }

    /** Restores the session's state at the server after connecting. */
    private void resume(Env<? super WormholeOutput> env) {
        if (mailbox != null && !released && !closing) {
            // The server may have forgotten the nameplate.
            claim(env);
        } else if (mailbox != null) {
            openMailbox(mailbox, env);
        } else if (closing) {
            finished = true;
            env.out(new WormholeOutput.Disconnect());
            env.out(new WormholeOutput.Closed());
        } else if (code.isEmpty()) {
            request(plan.lasting() ? "list" : "allocate", Map.of(), env);
        } else if (plan.again() || plan.expects()) {
            request("list", Map.of(), env);
        } else {
            claim(env);
        }
    }

    private void claim(Env<? super WormholeOutput> env) {
        request("claim", Map.of("nameplate", code.orElseThrow().nameplate()), env);
    }

    private void nameplates(Map<?, ?> message, Env<? super WormholeOutput> env) {
        if (mailbox != null) {
            return;
        }
        Set<String> listed = listed(message);
        if (code.isEmpty()) {
            int number = env.random().nextInt(LASTING_FROM, 10 * LASTING_FROM);
            while (listed.contains(String.valueOf(number))) {
                number++;
            }
            name(String.valueOf(number), env);
            return;
        }
        boolean taken = listed.contains(code.get().nameplate());
        if (plan.again() && taken && !plan.expects()) {
            takenSinceNs = Math.min(takenSinceNs, env.nowNs());
            if (env.nowNs() - takenSinceNs < TAKEN_NS_MAX) {
                deadlineNs = env.nowNs() + POLL_NS;
                return;
            }
        }
        if (plan.expects() && !taken) {
            boolean others = plan.again() || crowdedSinceNs != Env.NEVER;
            freeSinceNs = Math.min(freeSinceNs, env.nowNs());
            if (others && env.nowNs() - freeSinceNs < 2 * TAKEN_NS_MAX) {
                // The sender is about to return. A receiver that claims the nameplate first would meet other waiting
                // receivers.
                deadlineNs = env.nowNs() + Math.max(POLL_NS, (env.nowNs() - freeSinceNs) / 2) + retryJitterNs(env);
                return;
            }
            env.out(new WormholeOutput.NobodyYet());
        }
        freeSinceNs = Env.NEVER;
        claim(env);
    }

    private static Set<String> listed(Map<?, ?> message) {
        Set<String> numbers = new HashSet<>();
        if (message.get("nameplates") instanceof List<?> all) {
            for (Object one : all) {
                if (one instanceof Map<?, ?> plate && plate.get("id") instanceof String number) {
                    numbers.add(number);
                }
            }
        }
        return numbers;
    }

    private void allocated(Map<?, ?> message, Env<? super WormholeOutput> env) {
        if (!(message.get("nameplate") instanceof String nameplate) || !Code.isValid(nameplate)) {
            fail(
                    WormholeFailure.NONSENSE,
                    "the mailbox server assigned an invalid number"
                            + " (nameplate) for the code; use another mailbox server",
                    env);
            return;
        }
        name(nameplate, env);
    }

    private void name(String nameplate, Env<? super WormholeOutput> env) {
        byte[] words = new byte[plan.words()];
        env.random().nextBytes(words);
        Code made = Code.at(nameplate, words);
        code = Optional.of(made);
        env.out(new WormholeOutput.Named(made));
        claim(env);
    }

    private void claimed(Map<?, ?> message, Env<? super WormholeOutput> env) {
        if (released || !(message.get("mailbox") instanceof String given)) {
            return;
        }
        PhaseExchange present = exchange;
        if (present == null) {
            // If this sender were killed, its successor with the same code would take the message for a receiver's.
            boolean defers = plan.code().isPresent() && !plan.expects();
            PhaseExchange made = new PhaseExchange(code.orElseThrow(), side, plan.versions(), defers, env);
            early.forEach(queued -> made.send(queued, env));
            early.clear();
            exchange = made;
        } else if (!given.equals(mailbox)) {
            present.queuePake();
        }
        mailbox = given;
        openMailbox(given, env);
    }

    private void openMailbox(String where, Env<? super WormholeOutput> env) {
        request("open", Map.of("mailbox", where), env);
        checkLater(env);
        PhaseExchange present = exchange;
        if (present != null) {
            confirmedByNs = released && !present.isAgreed() ? env.nowNs() + CONFIRMED_NS_MAX : Env.NEVER;
            present.onReconnect();
            flush(env);
            boolean wasCrowded = present.isDeferring() && crowdedSinceNs != Env.NEVER;
            if ((present.isInDoubt() || wasCrowded) && !closing) {
                // The server answers in order, so the pong follows a refusal and all messages that it has stored.
                request("ping", Map.of("ping", 0L), env);
            }
        }
        if (closing) {
            closeMailbox(env);
        }
    }

    private void flush(Env<? super WormholeOutput> env) {
        PhaseExchange present = exchange;
        if (welcomed && present != null) {
            present.unsent().forEach((phase, body) -> request("add", Map.of("phase", phase, "body", body), env));
        }
    }

    private void message(Map<?, ?> message, Env<? super WormholeOutput> env) {
        PhaseExchange present = exchange;
        if (present == null
                || !(message.get("side") instanceof String by)
                || !(message.get("phase") instanceof String phase)
                || !(message.get("body") instanceof String body)) {
            return;
        }
        if (by.equals(side)) {
            crowdedSinceNs = Env.NEVER;
            present.confirmed(phase);
            return;
        }
        if (!released) {
            released = true;
            deadlineNs = Env.NEVER;
            confirmedByNs = env.nowNs() + CONFIRMED_NS_MAX;
            request("release", Map.of("nameplate", code.orElseThrow().nameplate()), env);
        }
        Optional<WormholeFailure> wrong = present.received(by, phase, body, env);
        if (present.isAgreed()) {
            confirmedByNs = Env.NEVER;
        }
        if (wrong.isPresent()) {
            fail(
                    wrong.get(),
                    wrong.get() == WormholeFailure.WRONG_CODE
                            ? "the other side used a different code; this code is no longer valid, so create a new one"
                            : "the other side does not follow the wormhole protocol",
                    env);
            return;
        }
        flush(env);
    }

    private void error(String error, Env<? super WormholeOutput> env) {
        if (error.equals("crowded") || error.equals("reclaimed")) {
            crowdedSinceNs = Math.min(crowdedSinceNs, env.nowNs());
            // Never retry after the other side has sent a message, because it or the server would get another guess at
            // the code.
            if (!released
                    && code.isPresent()
                    && (plan.code().isPresent() || plan.shared() || plan.lasting())
                    && env.nowNs() - crowdedSinceNs < CROWDED_NS_MAX) {
                // Two other clients are using the code and will release it.
                if (!crowdingReported && env.nowNs() - crowdedSinceNs >= 2 * TAKEN_NS_MAX) {
                    crowdingReported = true;
                    env.out(new WormholeOutput.Notice(
                            "others are using this code; waiting for a turn, two minutes at most"));
                }
                // magic-wormhole's server counts a refused claim, so without this release the nameplate would never be
                // free again.
                request("release", Map.of("nameplate", code.orElseThrow().nameplate()), env);
                mailbox = null;
                exchange = null;
                checkNs = FIRST_CHECK_NS;
                waitingSinceNs = Env.NEVER;
                side = newSide(env);
                env.out(new WormholeOutput.Disconnect());
                disconnected(error, env);
                deadlineNs += retryJitterNs(env);
                return;
            }
            fail(WormholeFailure.CROWDED, "more than two clients have used this code; create a new one", env);
        } else {
            fail(WormholeFailure.NONSENSE, "the mailbox server says: " + error, env);
        }
    }

    // ---- closing

    private void close(Env<? super WormholeOutput> env) {
        if (closing) {
            return;
        }
        closing = true;
        if (mailbox == null || !serverReached) {
            finished = true;
            deadlineNs = Env.NEVER;
            env.out(new WormholeOutput.Disconnect());
            env.out(new WormholeOutput.Closed());
        } else if (welcomed) {
            closeMailbox(env);
        }
    }

    private void closeMailbox(Env<? super WormholeOutput> env) {
        if (!released) {
            released = true;
            request("release", Map.of("nameplate", code.orElseThrow().nameplate()), env);
        }
        PhaseExchange present = exchange;
        String mood = present != null && present.isAgreed() ? "happy" : "lonely";
        request("close", Map.of("mailbox", Objects.requireNonNull(mailbox), "mood", mood), env);
    }
}

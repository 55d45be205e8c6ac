package dev.starling.stun;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.nat.Lifetime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Measures the idle timeout of NAT mappings once (RFC 5780 §4.6). Each of several sockets exchanges datagrams with a
 * reflector and then stays idle for a different time. The first socket then asks the reflector to respond to the idle
 * socket's external port. An arriving response proves that the mapping is alive, so one capable reflector is enough.
 * The measurement takes slightly longer than {@link #LONGEST}.
 *
 * <p>The machine emits one event, which is empty if no reflector responds or none supports RESPONSE-PORT.
 */
public final class LifetimeMachine implements Machine<DatagramInput<Void>, DatagramOutput<Optional<Lifetime>>> {
    /** The maximum number of reflectors queried. Further ones are ignored. */
    public static final int REFLECTORS_MAX = 3;

    private static final long SECOND = 1_000_000_000L;
    /**
     * The idle times tested, mostly just below the common timeouts of 30 s, 1 min and 2 min. The first tests whether a
     * reflector supports the method.
     */
    private static final List<Integer> SILENCES_S = List.of(1, 10, 28, 58, 118);

    /** The longest idle time tested. */
    public static final Duration LONGEST = Duration.ofSeconds(SILENCES_S.getLast());

    /** The duration of the initial exchange. Linux gives flows that last less than two seconds a shorter timeout. */
    private static final long TALK_NS = 3 * SECOND;

    private enum Step {
        GREET,
        TALK,
        REACH
    }

    private static final class Silent {
        final int socket;
        final Endpoint reflector;
        final int seconds;
        Step next = Step.GREET;
        long nextNs;
        int port;
        boolean reached;

        Silent(int socket, Endpoint reflector, int seconds) {
            this.socket = socket;
            this.reflector = reflector;
            this.seconds = seconds;
        }
    }

    private final List<Silent> all = new ArrayList<>();
    private final Questions<Silent> questions = new Questions<>(StunPatience.SHORT);
    private int opening;
    private boolean over;

    public LifetimeMachine(List<Endpoint> reflectors) {
        if (reflectors.isEmpty()) {
            throw new IllegalArgumentException("the list of reflectors is empty");
        }
        for (Endpoint reflector : reflectors.subList(0, Math.min(REFLECTORS_MAX, reflectors.size()))) {
            for (int seconds : SILENCES_S) {
                all.add(new Silent(all.size() + 1, reflector, seconds));
            }
        }
    }

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Optional<Lifetime>>> env) {
        if (over) {
            return;
        }
        switch (input) {
            case DatagramInput.SocketOpened<Void>(int socket, Endpoint local) -> {
                if (socket == 0) {
                    opening = all.size();
                    all.forEach(silent -> env.out(new DatagramOutput.OpenSocket<>(silent.socket)));
                } else {
                    opening--;
                }
            }
            case DatagramInput.SocketFailed<Void>(int socket, String reason) -> {
                opening--;
                all.forEach(silent -> silent.nextNs = silent.socket == socket ? Env.NEVER : silent.nextNs);
            }
            case DatagramInput.Received<Void>(int socket, Endpoint from, byte[] data) -> {
                Questions.Answer<Silent> answer = questions.received(socket, from, data);
                if (answer != null) {
                    answered(answer.name(), answer.message(), env.nowNs());
                }
            }
            case DatagramInput.Tick<Void>() -> questions.again(env);
            case DatagramInput.Command<Void> none -> {}
        }
        if (opening == 0) {
            all.stream().filter(silent -> silent.nextNs <= env.nowNs()).forEach(silent -> ask(silent, env));
            if (questions.size() == 0 && waitNs() == Env.NEVER) {
                over = true;
                env.out(new DatagramOutput.Notify<>(lifetime()));
            }
        }
    }

    private void ask(Silent silent, Env<? super DatagramOutput<Optional<Lifetime>>> env) {
        silent.nextNs = Env.NEVER;
        switch (silent.next) {
            case GREET, TALK -> questions.ask(silent, Questions.Path.straight(silent.socket, silent.reflector), env);
            case REACH -> {
                Endpoint reflector = silent.reflector;
                questions.ask(
                        silent,
                        new Questions.Path(0, reflector, silent.socket, reflector::equals),
                        env,
                        StunAttribute.port(StunAttribute.RESPONSE_PORT, silent.port));
            }
        }
    }

    private static void answered(Silent silent, StunMessage answer, long nowNs) {
        Optional<Endpoint> seen = answer.mapped();
        if (answer.type() != StunMessage.Type.SUCCESS || seen.isEmpty()) {
            return;
        }
        switch (silent.next) {
            case GREET -> {
                silent.next = Step.TALK;
                silent.nextNs = nowNs + TALK_NS;
            }
            case TALK -> {
                silent.next = Step.REACH;
                silent.port = seen.get().port();
                silent.nextNs = nowNs + silent.seconds * SECOND;
            }
            case REACH -> silent.reached = true;
        }
    }

    private Optional<Lifetime> lifetime() {
        return all.stream()
                .filter(silent -> silent.reached)
                .map(silent -> silent.seconds)
                .max(Comparator.naturalOrder())
                .map(most -> new Lifetime(
                        Duration.ofSeconds(most),
                        SILENCES_S.stream()
                                .filter(seconds -> seconds > most)
                                .findFirst()
                                .map(Duration::ofSeconds)));
    }

    private long waitNs() {
        return all.stream().mapToLong(silent -> silent.nextNs).min().orElse(Env.NEVER);
    }

    @Override
    public long deadlineNs() {
        return over || opening > 0 ? Env.NEVER : Math.min(questions.nextNs(), waitNs());
    }

    /** Returns the number of dropped datagrams, by reason. */
    public SortedMap<String, Long> counters() {
        return questions.counters();
    }
}

package dev.starling.internal.nat.stun;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.nat.behavior.Lifetime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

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

    /**
     * The idle times tested, mostly just below the common timeouts of 30 s, 1 min and 2 min. The first tests whether a
     * reflector supports the method.
     */
    private static final List<Integer> IDLE_TIMES_S = List.of(1, 10, 28, 58, 118);

    /** The longest idle time tested. */
    public static final Duration LONGEST = Duration.ofSeconds(IDLE_TIMES_S.getLast());

    /** The duration of the initial exchange. Linux gives flows that last less than two seconds a shorter timeout. */
    private static final long WARM_UP_NS = 3 * SECOND;

    private enum Step {
        GREET,
        TALK,
        REACH
    }

    private static final class IdleSocket {
        final int socket;
        final Endpoint reflector;
        final int seconds;
        Step next = Step.GREET;
        long nextNs;
        int port;
        boolean reached;

        IdleSocket(int socket, Endpoint reflector, int seconds) {
            this.socket = socket;
            this.reflector = reflector;
            this.seconds = seconds;
        }
    }

    private final List<IdleSocket> all = new ArrayList<>();
    private final Questions<IdleSocket> transactions = new Questions<>(StunPatience.SHORT);
    private int opening;
    private boolean finished;

    public LifetimeMachine(List<Endpoint> reflectors) {
        if (reflectors.isEmpty()) {
            throw new IllegalArgumentException("the list of reflectors is empty; give at least one STUN server");
        }
        for (Endpoint reflector : reflectors.subList(0, Math.min(REFLECTORS_MAX, reflectors.size()))) {
            for (int seconds : IDLE_TIMES_S) {
                all.add(new IdleSocket(all.size() + 1, reflector, seconds));
            }
        }
    }

    @Override
    public void handle(DatagramInput<Void> input, Env<? super DatagramOutput<Optional<Lifetime>>> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case DatagramInput.SocketOpened<Void>(int socket, Endpoint local) -> {
                if (socket == 0) {
                    opening = all.size();
                    all.forEach(idle -> env.out(new DatagramOutput.OpenSocket<>(idle.socket)));
                } else {
                    opening--;
                }
            }
            case DatagramInput.SocketFailed<Void>(int socket, String reason) -> {
                opening--;
                all.forEach(idle -> idle.nextNs = idle.socket == socket ? Env.NEVER : idle.nextNs);
            }
            case DatagramInput.Received<Void>(int socket, Endpoint from, byte[] data) -> {
                Questions.Answer<IdleSocket> response = transactions.received(socket, from, data);
                if (response != null) {
                    onResponse(response.name(), response.message(), env.nowNs());
                }
            }
            case DatagramInput.Tick<Void>() -> transactions.again(env);
            case DatagramInput.Command<Void> none -> {}
        }
        if (opening == 0) {
            all.stream().filter(idle -> idle.nextNs <= env.nowNs()).forEach(idle -> sendRequest(idle, env));
            if (transactions.size() == 0 && waitNs() == Env.NEVER) {
                finished = true;
                env.out(new DatagramOutput.Notify<>(lifetime()));
            }
        }
    }

    private void sendRequest(IdleSocket idle, Env<? super DatagramOutput<Optional<Lifetime>>> env) {
        idle.nextNs = Env.NEVER;
        switch (idle.next) {
            case GREET, TALK -> transactions.ask(idle, Questions.Path.straight(idle.socket, idle.reflector), env);
            case REACH -> {
                Endpoint reflector = idle.reflector;
                transactions.ask(
                        idle,
                        new Questions.Path(0, reflector, idle.socket, reflector::equals),
                        env,
                        StunAttribute.port(StunAttribute.RESPONSE_PORT, idle.port));
            }
        }
    }

    private static void onResponse(IdleSocket idle, StunMessage response, long nowNs) {
        Optional<Endpoint> seen = response.mapped();
        if (response.type() != StunMessage.Type.SUCCESS || seen.isEmpty()) {
            return;
        }
        switch (idle.next) {
            case GREET -> {
                idle.next = Step.TALK;
                idle.nextNs = nowNs + WARM_UP_NS;
            }
            case TALK -> {
                idle.next = Step.REACH;
                idle.port = seen.get().port();
                idle.nextNs = nowNs + idle.seconds * SECOND;
            }
            case REACH -> idle.reached = true;
        }
    }

    private Optional<Lifetime> lifetime() {
        return all.stream()
                .filter(idle -> idle.reached)
                .map(idle -> idle.seconds)
                .max(Comparator.naturalOrder())
                .map(longest -> new Lifetime(
                        Duration.ofSeconds(longest),
                        IDLE_TIMES_S.stream()
                                .filter(seconds -> seconds > longest)
                                .findFirst()
                                .map(Duration::ofSeconds)));
    }

    private long waitNs() {
        return all.stream().mapToLong(idle -> idle.nextNs).min().orElse(Env.NEVER);
    }

    @Override
    public long deadlineNs() {
        return finished || opening > 0 ? Env.NEVER : Math.min(transactions.nextNs(), waitNs());
    }
}

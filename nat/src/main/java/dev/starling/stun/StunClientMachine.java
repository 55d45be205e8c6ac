package dev.starling.stun;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.SortedMap;

/**
 * A STUN client, which asks servers for the observed address of its first socket. Each command is a server to query. Up
 * to {@link #QUESTIONS_MAX} requests may be in flight.
 */
public final class StunClientMachine
        implements Machine<DatagramInput<Endpoint>, DatagramOutput<StunClientMachine.Event>> {
    /** The result of a request. Each request produces exactly one event. */
    public sealed interface Event {
        /** Returns the server that was queried. */
        Endpoint server();

        /**
         * The server observed our request coming from {@code seen}. The value is not authenticated, so query several
         * servers.
         */
        record Seen(Endpoint server, Endpoint seen) implements Event {}

        /**
         * The server responded with an error.
         *
         * @param code 300 to 699, or 0 for a response without an address
         */
        record Refused(Endpoint server, int code, String reason) implements Event {}

        /** The request has timed out. */
        record Silent(Endpoint server) implements Event {}
    }

    /** The maximum number of requests in flight. Further ones produce {@link Event.Silent} immediately. */
    public static final int QUESTIONS_MAX = 64;

    private final Questions<Endpoint> questions;

    /** Creates a client without requests. */
    public StunClientMachine() {
        questions = new Questions<>(StunPatience.STANDARD);
    }

    @Override
    public void handle(DatagramInput<Endpoint> input, Env<? super DatagramOutput<Event>> env) {
        switch (input) {
            case DatagramInput.Command<Endpoint>(Endpoint server) -> {
                if (questions.size() < QUESTIONS_MAX) {
                    questions.ask(server, Questions.Path.straight(0, server), env);
                } else {
                    tell(new Event.Silent(server), env);
                }
            }
            case DatagramInput.Received<Endpoint>(int socket, Endpoint from, byte[] data) -> {
                Questions.Answer<Endpoint> answer = questions.received(socket, from, data);
                if (answer != null) {
                    tell(event(answer.name(), answer.message()), env);
                }
            }
            case DatagramInput.Tick<Endpoint>() -> {
                for (Endpoint silent : questions.again(env)) {
                    tell(new Event.Silent(silent), env);
                }
            }
            case DatagramInput.SocketOpened<Endpoint> known -> {}
            case DatagramInput.SocketFailed<Endpoint> neverAnswered -> {}
        }
    }

    private static Event event(Endpoint server, StunMessage answer) {
        if (answer.type() == StunMessage.Type.SUCCESS && answer.mapped().isPresent()) {
            return new Event.Seen(server, answer.mapped().get());
        }
        StunMessage.Failure failure =
                answer.failure().orElse(new StunMessage.Failure(0, "the response contains no address"));
        return new Event.Refused(server, failure.code(), failure.reason());
    }

    private static void tell(Event event, Env<? super DatagramOutput<Event>> env) {
        env.out(new DatagramOutput.Notify<>(event));
    }

    @Override
    public long deadlineNs() {
        return questions.nextNs();
    }

    /** Returns the number of dropped datagrams, by reason. */
    public SortedMap<String, Long> counters() {
        return questions.counters();
    }
}

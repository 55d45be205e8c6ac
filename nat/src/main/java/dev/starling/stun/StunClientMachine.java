package dev.starling.stun;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.SortedMap;

/**
 * Asks servers where the datagrams of its first socket come from. A command is the server to ask; as many as wanted at once, up to
 * {@link #QUESTIONS_MAX}.
 */
public final class StunClientMachine
        implements Machine<DatagramInput<Endpoint>, DatagramOutput<StunClientMachine.Event>> {
    /** What a client has to tell; one event for each question. */
    public sealed interface Event {
        /** The server that was asked. */
        Endpoint server();

        /** The server has seen our datagram come from {@code seen}. It may lie: ask several. */
        record Seen(Endpoint server, Endpoint seen) implements Event {}

        /**
         * The server answers, but not this.
         *
         * @param code 300…699; 0 for an answer without an address
         */
        record Refused(Endpoint server, int code, String reason) implements Event {}

        /** No answer has come. */
        record Silent(Endpoint server) implements Event {}
    }

    /** Further questions are answered by {@link Event.Silent} at once. */
    public static final int QUESTIONS_MAX = 64;

    private final Questions<Endpoint> questions;

    /** Nobody has been asked. */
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
                answer.failure().orElse(new StunMessage.Failure(0, "an answer without an address"));
        return new Event.Refused(server, failure.code(), failure.reason());
    }

    private static void tell(Event event, Env<? super DatagramOutput<Event>> env) {
        env.out(new DatagramOutput.Notify<>(event));
    }

    @Override
    public long deadlineNs() {
        return questions.nextNs();
    }

    /** What was dropped, by reason. */
    public SortedMap<String, Long> counters() {
        return questions.counters();
    }
}

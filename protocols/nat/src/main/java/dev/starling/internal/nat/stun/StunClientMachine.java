package dev.starling.internal.nat.stun;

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

    private final Questions<Endpoint> transactions;

    /** Creates a client without requests. */
    public StunClientMachine() {
        transactions = new Questions<>(StunPatience.STANDARD);
    }

    @Override
    public void handle(DatagramInput<Endpoint> input, Env<? super DatagramOutput<Event>> env) {
        switch (input) {
            case DatagramInput.Command<Endpoint>(Endpoint server) -> {
                if (transactions.size() < QUESTIONS_MAX) {
                    transactions.ask(server, Questions.Path.straight(0, server), env);
                } else {
                    emit(new Event.Silent(server), env);
                }
            }
            case DatagramInput.Received<Endpoint>(int socket, Endpoint from, byte[] data) -> {
                Questions.Answer<Endpoint> response = transactions.received(socket, from, data);
                if (response != null) {
                    emit(event(response.name(), response.message()), env);
                }
            }
            case DatagramInput.Tick<Endpoint>() -> {
                for (Endpoint silent : transactions.again(env)) {
                    emit(new Event.Silent(silent), env);
                }
            }
            case DatagramInput.SocketOpened<Endpoint> known -> {}
            case DatagramInput.SocketFailed<Endpoint> ignored -> {}
        }
    }

    private static Event event(Endpoint server, StunMessage response) {
        if (response.type() == StunMessage.Type.SUCCESS && response.mapped().isPresent()) {
            return new Event.Seen(server, response.mapped().get());
        }
        StunMessage.Failure failure =
                response.failure().orElse(new StunMessage.Failure(0, "the response contains no address"));
        return new Event.Refused(server, failure.code(), failure.reason());
    }

    private static void emit(Event event, Env<? super DatagramOutput<Event>> env) {
        env.out(new DatagramOutput.Notify<>(event));
    }

    @Override
    public long deadlineNs() {
        return transactions.nextNs();
    }

    /** Returns the number of dropped datagrams, by reason. */
    public SortedMap<String, Long> counters() {
        return transactions.counters();
    }
}

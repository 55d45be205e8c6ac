package dev.starling.internal.documents.rooms;

import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One client's entry in an awareness update.
 *
 * @param client the Yjs client id
 * @param clock increases with each update of this client
 * @param json the state as a JSON object, or null if the client has left
 */
record ClientState(long client, long clock, @Nullable String json) {
    private static final String GONE = "null";

    static void write(ByteWriter out, List<ClientState> states) {
        out.varUint(states.size());
        for (ClientState state : states) {
            out.varUint(state.client);
            out.varUint(state.clock);
            out.string(state.json == null ? GONE : state.json);
        }
    }

    /**
     * Decodes an awareness update, and validates its JSON because invalid JSON would break the browsers.
     *
     * @param known tests whether a state is one that has been validated; each browser echoes all that it receives
     * @throws dev.starling.document.MalformedUpdate if the update is invalid
     */
    static List<ClientState> read(ByteReader in, Predicate<ClientState> known) {
        List<ClientState> states = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            long client = in.varUint();
            long clock = in.varUint();
            String json = in.string();
            ClientState state = new ClientState(client, clock, json);
            if (!known.test(state)) {
                Object value = Json.parse(json);
                // A state that is not an object counts as an empty object.
                state = new ClientState(client, clock, value == null ? null : value instanceof Map ? json : "{}");
            }
            states.add(state);
        }
        return states;
    }

    static List<ClientState> read(ByteReader in) {
        return read(in, state -> false);
    }
}

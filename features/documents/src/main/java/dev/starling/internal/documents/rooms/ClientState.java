package dev.starling.internal.documents.rooms;

import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
     * @throws dev.starling.document.MalformedUpdate if the update is invalid
     */
    static List<ClientState> read(ByteReader in) {
        List<ClientState> states = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            long client = in.varUint();
            long clock = in.varUint();
            String json = in.string();
            Object value = Json.parse(json);
            // A state that is not an object counts as an empty object.
            states.add(new ClientState(client, clock, value == null ? null : value instanceof Map ? json : "{}"));
        }
        return states;
    }
}

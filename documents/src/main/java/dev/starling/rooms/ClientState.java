package dev.starling.rooms;

import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import dev.starling.document.wire.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a client shows of itself, as awareness has it.
 *
 * @param clock grows with each word about it
 * @param json an object; null for one who has left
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

    /** @throws dev.starling.document.wire.MalformedUpdate where it is nothing of the kind: browsers stumble over what is no JSON */
    static List<ClientState> read(ByteReader in) {
        List<ClientState> states = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            long client = in.varUint();
            long clock = in.varUint();
            String json = in.string();
            Object value = Json.parse(json);
            // What is no object is shown as one without fields.
            states.add(new ClientState(client, clock, value == null ? null : value instanceof Map ? json : "{}"));
        }
        return states;
    }
}

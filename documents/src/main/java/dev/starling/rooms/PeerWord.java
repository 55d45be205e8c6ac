package dev.starling.rooms;

import dev.starling.core.Bytes;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The message in which a peer reports its local clients to the other peers of a room.
 *
 * @param silenceMs the silence after which the sender counts as gone, or 0 if it has no clients
 * @param doors the URLs at which browsers reach the sender
 * @param states the awareness states of its clients
 * @param glimpses the ephemeral updates, by client
 */
record PeerWord(long silenceMs, List<String> doors, List<ClientState> states, Map<Long, Bytes> glimpses) {
    private static final int VERSION = 1;
    private static final int DOORS_MAX = 8;

    Bytes encoded() {
        ByteWriter out = new ByteWriter();
        out.varUint(VERSION);
        out.varUint(silenceMs);
        out.varUint(doors.size());
        doors.forEach(out::string);
        ClientState.write(out, states);
        writeGlimpses(out, glimpses);
        return Bytes.wrap(out.toBytes());
    }

    static void writeGlimpses(ByteWriter out, Map<Long, Bytes> glimpses) {
        out.varUint(glimpses.size());
        glimpses.forEach((client, glimpse) -> {
            out.varUint(client);
            out.block(glimpse.shared());
        });
    }

    /**
     * Decodes a message.
     *
     * @throws dev.starling.document.wire.MalformedUpdate if it is invalid
     */
    static PeerWord read(Bytes word) {
        ByteReader in = new ByteReader(word.shared());
        if (in.varUint() != VERSION) {
            // A message of a newer version is treated as empty.
            return new PeerWord(0, List.of(), List.of(), Map.of());
        }
        long silenceMs = in.varUint();
        List<String> doors = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            String door = in.string();
            if (doors.size() < DOORS_MAX && Door.isOne(door)) {
                doors.add(door);
            }
        }
        List<ClientState> states = ClientState.read(in);
        return new PeerWord(silenceMs, doors, states, readGlimpses(in));
    }

    /**
     * Decodes ephemeral updates.
     *
     * @throws dev.starling.document.wire.MalformedUpdate if they are invalid
     */
    static Map<Long, Bytes> readGlimpses(ByteReader in) {
        Map<Long, Bytes> glimpses = new LinkedHashMap<>();
        for (int left = in.count(); left > 0; left--) {
            glimpses.put(in.varUint(), Bytes.wrap(in.block()));
        }
        return glimpses;
    }
}

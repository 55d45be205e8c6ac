package dev.starling.rooms;

import dev.starling.core.Bytes;
import dev.starling.document.wire.ByteReader;
import dev.starling.document.wire.ByteWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a peer says to the others in a room about those who are here through it.
 *
 * @param silenceMs when nothing is heard of it for so long, it is gone; 0 where nobody is here through it
 * @param doors where browsers reach it
 * @param glimpses by client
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

    /** @throws dev.starling.document.wire.MalformedUpdate where it is none */
    static PeerWord read(Bytes word) {
        ByteReader in = new ByteReader(word.shared());
        if (in.varUint() != VERSION) {
            // Somebody newer: we do not know what he says of whom.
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

    /** @throws dev.starling.document.wire.MalformedUpdate where there are none */
    static Map<Long, Bytes> readGlimpses(ByteReader in) {
        Map<Long, Bytes> glimpses = new LinkedHashMap<>();
        for (int left = in.count(); left > 0; left--) {
            glimpses.put(in.varUint(), Bytes.wrap(in.block()));
        }
        return glimpses;
    }
}

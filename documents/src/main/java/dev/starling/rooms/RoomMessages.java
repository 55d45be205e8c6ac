package dev.starling.rooms;

import dev.starling.core.Bytes;
import dev.starling.document.wire.ByteWriter;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Encodes the messages that a room sends to browsers. */
final class RoomMessages {
    private RoomMessages() {}

    static Bytes message(int type, byte[] content) {
        ByteWriter out = new ByteWriter(content.length + 2);
        out.varUint(type);
        out.raw(content);
        return Bytes.wrap(out.toBytes());
    }

    static Bytes awareness(Collection<ClientState> states) {
        ByteWriter content = new ByteWriter();
        ClientState.write(content, List.copyOf(states));
        ByteWriter out = new ByteWriter();
        out.varUint(RoomMachine.AWARENESS);
        out.block(content);
        return Bytes.wrap(out.toBytes());
    }

    static Bytes glimpses(Map<Long, Bytes> glimpses) {
        ByteWriter out = new ByteWriter();
        out.varUint(RoomMachine.GLIMPSE);
        PeerWord.writeGlimpses(out, glimpses);
        return Bytes.wrap(out.toBytes());
    }

    static Bytes doors(List<String> all) {
        ByteWriter out = new ByteWriter();
        out.varUint(RoomMachine.DOORS);
        out.varUint(all.size());
        all.forEach(out::string);
        return Bytes.wrap(out.toBytes());
    }
}

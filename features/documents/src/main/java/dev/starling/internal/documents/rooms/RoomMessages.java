package dev.starling.internal.documents.rooms;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteWriter;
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

    static Bytes ephemeral(Map<Long, Bytes> updates) {
        ByteWriter out = new ByteWriter();
        out.varUint(RoomMachine.EPHEMERAL);
        PresenceMessage.writeEphemeral(out, updates);
        return Bytes.wrap(out.toBytes());
    }

    static Bytes urls(List<String> all) {
        ByteWriter out = new ByteWriter();
        out.varUint(RoomMachine.URLS);
        out.varUint(all.size());
        all.forEach(out::string);
        return Bytes.wrap(out.toBytes());
    }
}

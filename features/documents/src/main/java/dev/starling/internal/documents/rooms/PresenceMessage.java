package dev.starling.internal.documents.rooms;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The message in which a peer reports its local clients to the other peers of a room.
 *
 * @param silenceMs the silence after which the sender counts as gone, or 0 if it has no clients
 * @param urls the URLs at which browsers reach the sender
 * @param states the awareness states of its clients
 * @param ephemeral the ephemeral updates, by client
 */
record PresenceMessage(long silenceMs, List<String> urls, List<ClientState> states, Map<Long, Bytes> ephemeral) {
    private static final int STATE_BYTES_MAX = 32 << 10;
    private static final int VERSION = 1;
    private static final int URLS_MAX = 8;

    /** Divides the states among as many messages as the topic's size limit requires. The last one has the ephemeral updates. */
    List<PresenceMessage> split() {
        List<PresenceMessage> messages = new ArrayList<>();
        List<ClientState> part = new ArrayList<>();
        int bytes = 0;
        for (ClientState state : states) {
            int length = state.json() == null ? 0 : 3 * state.json().length();
            if (bytes + length > STATE_BYTES_MAX) {
                messages.add(new PresenceMessage(silenceMs, urls, part, Map.of()));
                part = new ArrayList<>();
                bytes = 0;
            }
            part.add(state);
            bytes += length;
        }
        messages.add(new PresenceMessage(silenceMs, urls, part, ephemeral));
        return messages;
    }

    Bytes encoded() {
        ByteWriter out = new ByteWriter();
        out.varUint(VERSION);
        out.varUint(silenceMs);
        out.varUint(urls.size());
        urls.forEach(out::string);
        ClientState.write(out, states);
        writeEphemeral(out, ephemeral);
        return Bytes.wrap(out.toBytes());
    }

    static void writeEphemeral(ByteWriter out, Map<Long, Bytes> ephemeral) {
        out.varUint(ephemeral.size());
        ephemeral.forEach((client, update) -> {
            out.varUint(client);
            out.block(update.backingArray());
        });
    }

    /**
     * Decodes a message.
     *
     * @throws dev.starling.document.MalformedUpdate if it is invalid
     */
    static PresenceMessage read(Bytes encoded) {
        ByteReader in = new ByteReader(encoded.backingArray());
        if (in.varUint() != VERSION) {
            // A message of a newer version is treated as empty.
            return new PresenceMessage(0, List.of(), List.of(), Map.of());
        }
        long silenceMs = in.varUint();
        List<String> urls = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            String url = in.string();
            if (urls.size() < URLS_MAX && PeerUrl.isValid(url)) {
                urls.add(url);
            }
        }
        List<ClientState> states = ClientState.read(in);
        return new PresenceMessage(silenceMs, urls, states, readEphemeral(in));
    }

    /**
     * Decodes ephemeral updates.
     *
     * @throws dev.starling.document.MalformedUpdate if they are invalid
     */
    static Map<Long, Bytes> readEphemeral(ByteReader in) {
        Map<Long, Bytes> ephemeral = new LinkedHashMap<>();
        for (int left = in.count(); left > 0; left--) {
            ephemeral.put(in.varUint(), Bytes.wrap(in.block()));
        }
        return ephemeral;
    }
}

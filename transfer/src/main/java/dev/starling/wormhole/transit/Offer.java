package dev.starling.wormhole.transit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What somebody wants to give, as wormholes say it. */
public sealed interface Offer {
    /** A short text: it is the offer itself. */
    record Text(String text) implements Offer {}

    /** One file. */
    record File(String name, long bytes) implements Offer {}

    /**
     * A folder, which travels as a zip file.
     *
     * @param zipBytes how much will come
     * @param bytes of all its files
     */
    record Folder(String name, long zipBytes, long bytes, long files) implements Offer {}

    /** The message by which it is offered. */
    default Map<String, @Nullable Object> message() {
        return Map.of(
                "offer",
                switch (this) {
                    case Text(String text) -> Map.of("message", text);
                    case File(String name, long bytes) -> Map.of("file", ordered("filename", name, "filesize", bytes));
                    case Folder(String name, long zipBytes, long bytes, long files) ->
                        Map.of(
                                "directory",
                                ordered(
                                        "mode", "zipfile/deflated",
                                        "dirname", name,
                                        "zipsize", zipBytes,
                                        "numbytes", bytes,
                                        "numfiles", files));
                });
    }

    private static Map<String, @Nullable Object> ordered(Object... fields) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            map.put((String) fields[i], fields[i + 1]);
        }
        return map;
    }

    /** What is offered in a message; empty where nothing is that this program understands. */
    static Optional<Offer> of(Map<?, ?> message) {
        if (!(message.get("offer") instanceof Map<?, ?> offer)) {
            return Optional.empty();
        }
        if (offer.get("message") instanceof String text) {
            return Optional.of(new Text(text));
        }
        if (offer.get("file") instanceof Map<?, ?> file
                && file.get("filename") instanceof String name
                && file.get("filesize") instanceof Long bytes
                && bytes >= 0) {
            return Optional.of(new File(name, bytes));
        }
        if (offer.get("directory") instanceof Map<?, ?> folder
                && "zipfile/deflated".equals(folder.get("mode"))
                && folder.get("dirname") instanceof String name
                && folder.get("zipsize") instanceof Long zip
                && zip >= 0
                && folder.get("numbytes") instanceof Long bytes
                && folder.get("numfiles") instanceof Long files) {
            return Optional.of(new Folder(name, zip, Math.max(0, bytes), Math.max(0, files)));
        }
        return Optional.empty();
    }

    /** The message by which a text, or something else, is taken. */
    static Map<String, @Nullable Object> accepted(boolean text) {
        return Map.of("answer", Map.of(text ? "message_ack" : "file_ack", "ok"));
    }

    /** The message by which anything is given up, with the reason for the other side's person. */
    static Map<String, @Nullable Object> refused(String reason) {
        return Map.of("error", reason);
    }
}

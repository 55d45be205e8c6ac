package dev.starling.internal.transfer.wormhole.transit;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** An offer in magic-wormhole's file transfer protocol. */
public sealed interface Offer {
    /** A short text, which the offer contains completely. */
    record Text(String text) implements Offer {}

    /** One file. */
    record File(String name, long bytes) implements Offer {}

    /**
     * A folder, which is transferred as a zip file.
     *
     * @param name the name of the folder
     * @param zipBytes the size of the zip file
     * @param bytes the total size of the files
     * @param files the number of files
     */
    record Folder(String name, long zipBytes, long bytes, long files) implements Offer {}

    /** Returns the offer message. */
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

    /** Parses an offer. The result is empty if the message contains none of a supported kind. */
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

    /** Returns the message that accepts a text, or a file or folder. */
    static Map<String, @Nullable Object> accepted(boolean text) {
        return Map.of("answer", Map.of(text ? "message_ack" : "file_ack", "ok"));
    }

    /** Returns the message that rejects or cancels a transfer, with a reason for the other user. */
    static Map<String, @Nullable Object> refused(String reason) {
        return Map.of("error", reason);
    }
}

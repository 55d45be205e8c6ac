package dev.starling.transfer;

import dev.starling.wormhole.transit.Offer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the other side wants to give. */
public sealed interface Offered {
    /** A text: that is all of it. */
    record Text(String text) implements Offered {}

    /**
     * A file or a folder.
     *
     * @param name as the other side says it; a {@link Store} takes its last part at most
     * @param from who gives it, as the other side says; empty where it does not
     * @param resumable whether an attempt that breaks off goes on where it ended
     */
    record Files(String name, boolean folder, long bytes, long files, String from, boolean resumable)
            implements Offered {}

    /** As Starling says it to its like, in place of a zip file that would have to be made. */
    static Map<String, @Nullable Object> message(Listing listing, String from) {
        Map<String, @Nullable Object> told = new LinkedHashMap<>();
        told.put("name", listing.name());
        told.put("folder", listing.folder());
        told.put("bytes", listing.bytes());
        told.put("files", listing.files());
        if (!from.isEmpty()) {
            told.put("from", from);
        }
        return Map.of("offer", Map.of("starling", told));
    }

    /** What a message offers; empty where it is about something else. */
    static Optional<Offered> of(Map<?, ?> message) {
        if (message.get("offer") instanceof Map<?, ?> offer
                && offer.get("starling") instanceof Map<?, ?> told
                && told.get("name") instanceof String name
                && told.get("folder") instanceof Boolean folder
                && told.get("bytes") instanceof Long bytes
                && told.get("files") instanceof Long files) {
            String from = told.get("from") instanceof String who ? who : "";
            return Optional.of(new Files(name, folder, Math.max(0, bytes), Math.max(0, files), from, true));
        }
        return Offer.of(message).map(offer -> switch (offer) {
            case Offer.Text(String text) -> new Text(text);
            case Offer.File(String name, long bytes) -> new Files(name, false, bytes, 1, "", false);
            case Offer.Folder(String name, long zip, long bytes, long files) ->
                new Files(name, true, bytes, files, "", false);
        });
    }
}

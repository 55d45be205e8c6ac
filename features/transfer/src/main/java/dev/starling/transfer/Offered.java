package dev.starling.transfer;

import dev.starling.internal.transfer.wormhole.transit.Offer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The sender's offer: a text, a file or a folder. Instances are immutable. */
public sealed interface Offered {
    /** A text, which the offer contains completely. */
    record Text(String text) implements Offered {}

    /**
     * A file or a folder. All values come from the sender and are untrusted.
     *
     * @param name the name; a {@link Store} uses at most its last path element
     * @param folder whether it is a folder
     * @param bytes the total size of the files
     * @param files the number of files
     * @param from the sender's name, or an empty string
     * @param resumable whether an interrupted transfer can be resumed
     */
    record Files(String name, boolean folder, long bytes, long files, String from, boolean resumable)
            implements Offered {}

    /** Returns the offer message for a Starling receiver, which needs no zip file for a folder. */
    static Map<String, @Nullable Object> message(Listing listing, String from) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", listing.name());
        fields.put("folder", listing.folder());
        fields.put("bytes", listing.bytes());
        fields.put("files", listing.files());
        if (!from.isEmpty()) {
            fields.put("from", from);
        }
        return Map.of("offer", Map.of("starling", fields));
    }

    /** Parses an offer. The result is empty if the message is not one. */
    static Optional<Offered> of(Map<?, ?> message) {
        if (message.get("offer") instanceof Map<?, ?> offer
                && offer.get("starling") instanceof Map<?, ?> fields
                && fields.get("name") instanceof String name
                && fields.get("folder") instanceof Boolean folder
                && fields.get("bytes") instanceof Long bytes
                && fields.get("files") instanceof Long files) {
            String from = fields.get("from") instanceof String who ? who : "";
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

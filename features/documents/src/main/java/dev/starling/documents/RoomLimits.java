package dev.starling.documents;

import dev.starling.config.RoomConfig;
import dev.starling.internal.core.retry.Timeouts;
import dev.starling.internal.documents.rooms.RoomRefusal;
import dev.starling.internal.host.problems.Limit;
import java.util.Optional;

/** Describes the limits of browser rooms and of presence for the peer's limit log. */
final class RoomLimits {
    static final Limit SLOW_BROWSER = new Limit(
            "room-send-queue",
            "disconnected a browser that reads too slowly",
            "the memory of its send queue",
            "the browser reconnects and synchronizes again");

    static final Limit EXPIRED_FROM_STORE = new Limit(
            "room-storage-evictions",
            "removed a room that no browser has opened for " + DocumentJournals.GUEST_EXPIRY.toDays() + " days",
            "the storage quota of all browsers' rooms",
            "raise the quota (BrowserRoomsOptions.storedBytesMax)");

    private static final String RAISE_ROOMS = "raise the limit (BrowserRoomsOptions.roomsMax)";
    private static final String RAISE_MEMORY = "raise the limit (BrowserRoomsOptions.memoryBytesMax)";

    private RoomLimits() {}

    static Limit connections(int connectionsMax) {
        return new Limit(
                "room-connections",
                "refused a browser",
                connectionsMax + " connections to one server",
                "serve the rooms from further peers");
    }

    static Limit message(int bytesMax) {
        return new Limit(
                "room-message",
                "disconnected a browser",
                bytesMax + " bytes for a message",
                "make the edit in smaller steps");
    }

    static Limit refusedForCount(BrowserRoomsOptions options) {
        return new Limit("rooms", "refused to open a room", options.roomsMax() + " rooms", RAISE_ROOMS);
    }

    static Limit evictedForCount(BrowserRoomsOptions options) {
        return new Limit(
                "room-evictions", "closed a room without browsers", options.roomsMax() + " rooms", RAISE_ROOMS);
    }

    static Limit refusedForMemory(BrowserRoomsOptions options) {
        return new Limit("room-memory", "refused to open a room", memory(options), RAISE_MEMORY);
    }

    static Limit evictedForMemory(BrowserRoomsOptions options) {
        return new Limit("room-memory-evictions", "closed a room without browsers", memory(options), RAISE_MEMORY);
    }

    static Limit idle(BrowserRoomsOptions options) {
        return new Limit(
                "room-idle",
                "closed a room without browsers",
                Timeouts.text(options.idle()) + " without a browser",
                "raise the limit (BrowserRoomsOptions.idleTimeout)");
    }

    static Limit discarded(String room, Limit cause) {
        return new Limit(
                "room-discarded",
                "discarded the content of the room \"" + room + "\", which was not stored",
                cause.value(),
                "browsers and other peers may still have copies; use a state folder to keep rooms");
    }

    static Limit waiting(int roomsMax) {
        return new Limit(
                "room-openings",
                "refused a browser",
                roomsMax + " new rooms that wait to be opened",
                "the browser tries again; open fewer rooms at once");
    }

    private static String memory(BrowserRoomsOptions options) {
        return options.weightMax() + " bytes of memory for all rooms";
    }

    /** Returns the limit behind a room's refusal, if there is one. */
    static Optional<Limit> ofRoom(RoomRefusal why, boolean ofPeer, RoomConfig config) {
        return Optional.ofNullable(
                switch (why) {
                    case FULL ->
                        ofPeer
                                ? new Limit(
                                        "room-peers",
                                        "ignored the presence of a peer",
                                        "2,000 peers in a room",
                                        "divide the users among several documents")
                                : new Limit(
                                        "room-browsers",
                                        "refused a browser",
                                        config.browsersMax() + " browsers in a room",
                                        "raise the limit (RoomConfig.browsersMax)");
                    case DOCUMENT_TOO_LONG ->
                        new Limit(
                                "room-document",
                                "refused a browser's edit",
                                config.documentBytesMax() + " bytes for a document, within the memory of all rooms",
                                "raise the limits (RoomConfig.documentBytesMax, BrowserRoomsOptions.memoryBytesMax)");
                    case STATE_TOO_LONG ->
                        new Limit(
                                "room-state",
                                "ignored a browser's presence",
                                config.stateBytesMax() + " bytes for a state and " + config.ephemeralBytesMax()
                                        + " for a cursor",
                                "raise the limits (RoomConfig.stateBytesMax, RoomConfig.ephemeralBytesMax)");
                    case TOO_MANY ->
                        new Limit(
                                "room-clients",
                                "ignored the presence of a client",
                                config.clientsMax() + " clients in a room and " + config.clientsPerConnectionMax()
                                        + " on one connection",
                                "raise the limits (RoomConfig.clientsMax, RoomConfig.clientsPerConnectionMax)");
                    case MALFORMED, FORBIDDEN, NOT_THEIRS, TOO_SLOW -> null;
                });
    }

    /** Returns the limit behind a refusal of the signalling server, if there is one. */
    static Optional<Limit> ofSignalling(RoomRefusal why, int roomsMax) {
        return switch (why) {
            case STATE_TOO_LONG ->
                Optional.of(new Limit(
                        "signalling-message",
                        "ignored a browser's signalling message",
                        "16,384 characters",
                        "offer fewer media tracks at once"));
            case TOO_MANY ->
                Optional.of(new Limit(
                        "signalling-rooms",
                        "refused a signalling subscription",
                        roomsMax + " rooms, 32 of them for one browser, with names of 512 characters",
                        RAISE_ROOMS));
            default -> Optional.empty();
        };
    }
}

package dev.starling.rooms;

/**
 * The limits of a room.
 *
 * @param visitorsMax browsers that are here at once
 * @param documentBytesMax how long the document gets by what browsers write; a shelf keeps 16 MiB
 * @param clientsMax whose states are remembered, here and at other peers
 * @param clientsOfOneMax clients that one connection may speak for: tabs that share it
 * @param stateBytesMax the longest state, as JSON
 * @param glimpseBytesMax the longest glimpse
 * @param wordNs how often a peer with visitors says who they are; who is silent for two and a half times as long is gone, and so are they
 */
public record RoomConfig(
        int visitorsMax,
        int documentBytesMax,
        int clientsMax,
        int clientsOfOneMax,
        int stateBytesMax,
        int glimpseBytesMax,
        long wordNs) {
    /** For rooms of people. */
    public static final RoomConfig DEFAULT = new RoomConfig(500, 16 << 20, 5_000, 8, 8 << 10, 64, 2_000_000_000L);

    public RoomConfig visitorsMax(int value) {
        return new RoomConfig(
                value, documentBytesMax, clientsMax, clientsOfOneMax, stateBytesMax, glimpseBytesMax, wordNs);
    }

    public RoomConfig documentBytesMax(int value) {
        return new RoomConfig(visitorsMax, value, clientsMax, clientsOfOneMax, stateBytesMax, glimpseBytesMax, wordNs);
    }
}

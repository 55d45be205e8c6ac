package dev.starling.rooms;

/**
 * The limits of a room.
 *
 * @param visitorsMax the number of browsers that may be connected at once
 * @param documentBytesMax the encoded size to which browsers may grow the document
 * @param clientsMax the number of local and remote clients whose state is stored
 * @param clientsOfOneMax the number of clients, such as tabs, that may share one connection
 * @param stateBytesMax the length of an awareness state, as JSON
 * @param glimpseBytesMax the length of an ephemeral update
 * @param wordNs the interval at which a peer reports its clients; after a silence of 2.5 intervals, the peer and its
 *     clients count as gone. A peer without browsers whose state has not changed for 30 seconds reports only every 15 seconds
 */
public record RoomConfig(
        int visitorsMax,
        int documentBytesMax,
        int clientsMax,
        int clientsOfOneMax,
        int stateBytesMax,
        int glimpseBytesMax,
        long wordNs) {
    /** Limits that suit rooms of human users. */
    public static final RoomConfig DEFAULT = new RoomConfig(500, 16 << 20, 5_000, 8, 8 << 10, 64, 2_000_000_000L);

    public RoomConfig visitorsMax(int value) {
        return new RoomConfig(
                value, documentBytesMax, clientsMax, clientsOfOneMax, stateBytesMax, glimpseBytesMax, wordNs);
    }

    public RoomConfig documentBytesMax(int value) {
        return new RoomConfig(visitorsMax, value, clientsMax, clientsOfOneMax, stateBytesMax, glimpseBytesMax, wordNs);
    }
}

package dev.starling.documents;

import dev.starling.config.RoomConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The access rules and limits of {@link BrowserRooms}. An instance is used only within the callback that receives it,
 * and is not thread-safe.
 */
public final class BrowserRoomsOptions {
    private static final int ROOMS_MAX = 200;
    private static final long WEIGHT_MAX = 512L << 20;
    private static final long KEPT_BYTES_MAX = 512L << 20;
    private static final Duration IDLE = Duration.ofHours(24);

    private @Nullable BiFunction<String, String, Optional<OpenDocument>> opening;
    private @Nullable Predicate<String> signalling;
    private boolean openRooms;
    private RoomConfig limits = RoomConfig.DEFAULT;
    private int roomsMax = ROOMS_MAX;
    private Duration idle = IDLE;
    private long weightMax = WEIGHT_MAX;
    private long keptBytesMax = KEPT_BYTES_MAX;

    BrowserRoomsOptions() {}

    /**
     * Sets the function that maps a room name and a password, which may be empty, to a document. An empty result
     * refuses the client. The document is closed together with the room.
     *
     * <p>By default, a room is the document of that name, and its secret is the password. A client with a different
     * password therefore enters a different room, and one without a password is refused.
     */
    public BrowserRoomsOptions secretResolver(BiFunction<String, String, Optional<OpenDocument>> value) {
        opening = value;
        return this;
    }

    /**
     * Admits a client without a password to the room whose secret is its name, which everyone who knows that name can read and change.
     * This has no effect together with {@link #secretResolver}.
     */
    public BrowserRoomsOptions openRooms() {
        openRooms = true;
        return this;
    }

    boolean hasOpenRooms() {
        return openRooms;
    }

    /**
     * Sets the passwords, possibly empty, that may use the {@code y-webrtc} signalling. By default all clients may,
     * unless {@link #secretResolver(BiFunction)} is set, in which case none may.
     */
    public BrowserRoomsOptions signallingPasswords(Predicate<String> value) {
        signalling = value;
        return this;
    }

    boolean maySignal(String password) {
        return signalling == null ? opening == null : signalling.test(password);
    }

    /** Sets the limits of each room. */
    public BrowserRoomsOptions limits(RoomConfig value) {
        limits = value;
        return this;
    }

    /**
     * Sets the maximum number of open rooms. The default is 200. A room without browsers is closed to make space for a
     * new one.
     *
     * @throws IllegalArgumentException if the value is less than 1
     */
    public BrowserRoomsOptions roomsMax(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("the number of rooms must be at least 1, not " + value);
        }
        roomsMax = value;
        return this;
    }

    /**
     * Sets how long a room without browsers stays open. The default is one day. Afterwards, content that no other peer
     * has is lost, unless this peer has a store.
     */
    public BrowserRoomsOptions idleTimeout(Duration value) {
        idle = value;
        return this;
    }

    /** Sets the memory in bytes that browsers may add to all rooms together. The default is 512 MiB. */
    public BrowserRoomsOptions memoryBytesMax(long value) {
        weightMax = value;
        return this;
    }

    /**
     * Sets the storage in bytes for all rooms that only browsers have opened. The default is 512 MiB, and each room
     * counts at least 128 KiB. When the quota is used up, rooms that were not opened for 30 days are removed. If there
     * are none, further changes are not stored. Both events are reported to {@link Documents#onProblem}.
     *
     * @throws IllegalArgumentException if the value is negative
     */
    public BrowserRoomsOptions storedBytesMax(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("the storage quota must be at least 0 bytes, not " + value);
        }
        keptBytesMax = value;
        return this;
    }

    long keptBytesMax() {
        return keptBytesMax;
    }

    long weightMax() {
        return weightMax;
    }

    @Nullable
    BiFunction<String, String, Optional<OpenDocument>> opening() {
        return opening;
    }

    RoomConfig limits() {
        return limits;
    }

    int roomsMax() {
        return roomsMax;
    }

    Duration idle() {
        return idle;
    }
}

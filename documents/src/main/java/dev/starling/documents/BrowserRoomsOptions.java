package dev.starling.documents;

import dev.starling.rooms.RoomConfig;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Which rooms browsers find, who comes in, and how much of everything there may be. */
public final class BrowserRoomsOptions {
    private static final int ROOMS_MAX = 200;
    private static final long WEIGHT_MAX = 512L << 20;
    private static final long KEPT_BYTES_MAX = 512L << 20;
    private static final Duration IDLE = Duration.ofHours(24);

    private @Nullable BiFunction<String, String, Optional<OpenDocument>> opening;
    private @Nullable Predicate<String> signalling;
    private RoomConfig limits = RoomConfig.DEFAULT;
    private int roomsMax = ROOMS_MAX;
    private Duration idle = IDLE;
    private long weightMax = WEIGHT_MAX;
    private long keptBytesMax = KEPT_BYTES_MAX;

    BrowserRoomsOptions() {}

    /**
     * Which document a room is, by its name and the password that the browser has given, which may be empty; nothing for those who are not
     * to come in. It is closed when the room is. Unless set, a room is the document of its name whose secret is the password, or again the
     * name where there is none: with another password one is in another room.
     */
    public BrowserRoomsOptions opening(BiFunction<String, String, Optional<OpenDocument>> value) {
        opening = value;
        return this;
    }

    /**
     * Who may use the signalling of {@code y-webrtc}, by the password in its address, which may be empty. Unless set everybody, or nobody where
     * {@link #opening(BiFunction)} says who comes in.
     */
    public BrowserRoomsOptions signalling(Predicate<String> value) {
        signalling = value;
        return this;
    }

    boolean maySignal(String password) {
        return signalling == null ? opening == null : signalling.test(password);
    }

    /** The limits of each room. */
    public BrowserRoomsOptions limits(RoomConfig value) {
        limits = value;
        return this;
    }

    /** How many rooms are open at once, 200 unless set; one that nobody is in makes way for a new one. */
    public BrowserRoomsOptions roomsMax(int value) {
        if (value < 1) {
            throw new IllegalArgumentException("there is one room at least, not " + value);
        }
        roomsMax = value;
        return this;
    }

    /**
     * How long a room stays open that no browser is in, a day unless set. What nobody else has is gone then, unless the peer has a store.
     */
    public BrowserRoomsOptions idle(Duration value) {
        idle = value;
        return this;
    }

    /** How much memory that takes which browsers write into all rooms together, in bytes; 512 MiB unless set. */
    public BrowserRoomsOptions weightMax(long value) {
        weightMax = value;
        return this;
    }

    /**
     * How much of a store those rooms take together that only browsers have opened, in bytes; 512 MiB unless set, and 128 KiB at least for
     * each. Where that is used up, rooms that nobody has opened for 30 days are removed; without such, no more is kept. Both is said ({@link
     * Documents#onProblem}).
     */
    public BrowserRoomsOptions keptBytesMax(long value) {
        if (value < 0) {
            throw new IllegalArgumentException("rooms take 0 bytes of a store or more, not " + value);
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

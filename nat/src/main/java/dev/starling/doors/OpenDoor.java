package dev.starling.doors;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What has become of a port that is to be mapped. */
final class OpenDoor {
    final Door door;
    private final Bytes nonce;
    /** Who maps it, or has been asked to. */
    @Nullable
    Talk by;

    @Nullable
    Endpoint outer;
    /** When the router said yes the last time, and until when. */
    long sinceNs;

    long untilNs = Env.NEVER;
    /** When it is to be asked for, at first or again. */
    long nextNs;
    /** No way has led to a mapping the last time. */
    boolean failed;
    /** It is to be deleted. */
    boolean shut;
    /** Who says no, and why. */
    final Map<Talk, String> refused = new LinkedHashMap<>();

    OpenDoor(Door door, Bytes nonce, long nowNs) {
        this.door = door;
        this.nonce = nonce;
        nextNs = nowNs;
    }

    /** The same port outside as inside, where nobody has been given another. */
    Wish wish() {
        Endpoint known = outer;
        return new Wish(door, nonce, known == null ? door.port() : known.port());
    }
}

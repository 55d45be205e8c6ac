package dev.starling.node.host;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The names of Starling's own services between contacts. A {@link ProfileHost} hides all of them from the peers that may not use them. */
public final class ContactServices {
    /** The service that receives the messages of all contacts. */
    public static final String CHAT = ContactNetwork.INTERNAL_PREFIX + "chat";

    private static final int CALLER_HASH_BYTES = 8;
    private static final Pattern FOR_ONE_CALLER =
            Pattern.compile("(" + ContactNetwork.INTERNAL_PREFIX + ".+)/[0-9a-f]{16}");

    private ContactServices() {}

    /** Returns the name under which a service waits for one caller. */
    public static String forCaller(String service, PeerId caller) {
        return service + "/"
                + Bytes.of(Hashes.sha256(caller.bytes().backingArray()), 0, CALLER_HASH_BYTES)
                        .hex();
    }

    /** Returns false if the name is that for another caller. */
    static boolean isFor(String name, PeerId caller) {
        Matcher specific = FOR_ONE_CALLER.matcher(name);
        return !specific.matches() || name.equals(forCaller(specific.group(1), caller));
    }

    /** Returns whether a service's streams stay open while they are idle, and lose nothing when they are cut. No drain waits for them. */
    static boolean isSession(String name) {
        return name.equals(CHAT) || name.startsWith(CHAT + "/");
    }
}

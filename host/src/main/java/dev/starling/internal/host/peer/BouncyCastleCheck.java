package dev.starling.internal.host.peer;

import dev.starling.identity.Identity;
import dev.starling.peer.PeerException;
import java.security.CodeSource;

/** Checks BouncyCastle's version before a peer starts, because an old one would otherwise fail much later and on another thread. */
final class BouncyCastleCheck {
    private static final String FIELD_CLASS = "org.bouncycastle.math.ec.rfc7748.X25519Field";

    private BouncyCastleCheck() {}

    /**
     * Rejects a BouncyCastle older than 1.84, which another framework may have put on the class path. Its artifact has had several names,
     * so a build can keep two versions.
     *
     * @throws PeerException with UNSUPPORTED
     */
    static void run() {
        Class<?> field = null;
        try {
            field = Class.forName(FIELD_CLASS, false, Identity.class.getClassLoader());
            // This is the newest method that Starling calls.
            field.getMethod("decode255", byte[].class, int[].class);
        } catch (ReflectiveOperationException e) {
            CodeSource source =
                    field == null ? null : field.getProtectionDomain().getCodeSource();
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    "peers need BouncyCastle 1.84 or newer, but "
                            + (source == null ? "an older one" : source.getLocation())
                            + " is on the class path; let the build choose a current bcprov-jdk18on, and exclude bcprov-jdk15on and"
                            + " the other variants",
                    e);
        }
    }
}

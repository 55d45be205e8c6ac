package dev.starling.internal.host.peer;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.DeferredBouncyCastle;
import dev.starling.peer.PeerException;
import java.security.CodeSource;
import org.jspecify.annotations.Nullable;

/** Checks BouncyCastle's version before a peer starts, because an old one would otherwise fail much later and on another thread. */
final class BouncyCastleCheck {
    private static final String FIELD_CLASS = "org.bouncycastle.math.ec.rfc7748.X25519Field";

    private BouncyCastleCheck() {}

    /**
     * Recognizes Maven's file names from 1.84 on. Unlike loading a class, this does not make the JVM verify the jar's signature.
     *
     * @param loader null for the boot class path, which a Java agent may use
     */
    static boolean hasRecentJarName(@Nullable ClassLoader loader) {
        String file = FIELD_CLASS.replace('.', '/') + ".class";
        return loader != null
                && String.valueOf(loader.getResource(file))
                        .matches(".*bcprov-jdk18on-1\\.(8[4-9]|9\\d|\\d{3})[.\\d]*\\.jar!.*");
    }

    /**
     * Rejects a BouncyCastle older than 1.84, which another framework may have put on the class path. Its artifact has had several names,
     * so a build can keep two versions.
     *
     * @throws PeerException with UNSUPPORTED
     */
    static void run() {
        if (DeferredBouncyCastle.isActive() && hasRecentJarName(Identity.class.getClassLoader())) {
            return;
        }
        DeferredBouncyCastle.end();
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

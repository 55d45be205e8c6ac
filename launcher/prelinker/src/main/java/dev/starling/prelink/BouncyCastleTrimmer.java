package dev.starling.prelink;

import java.nio.charset.StandardCharsets;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Removes the signature, the JCE provider and the post-quantum algorithms from BouncyCastle's jar.
 *
 * <p>The jar is signed for use as a JCE provider, which Starling does not need. The JVM verifies the signature before it
 * loads the first class, and it keeps no class of a signed jar in an AOT cache. The unused packages are two thirds of an
 * index that every start reads.
 */
final class BouncyCastleTrimmer implements EntryRewriter {
    private static final Pattern REMOVED = Pattern.compile(
            "META-INF/([^/]*\\.(SF|RSA|DSA|EC)|(services|versions)/.*)|org/bouncycastle/(jcajce|jce|pqc|x509)/.*");

    /** The original manifest lists a digest for every entry. The module descriptor is removed with its folder. */
    private static final String MANIFEST =
            "Manifest-Version: 1.0\r\nAutomatic-Module-Name: org.bouncycastle.provider\r\n\r\n";

    @Override
    public boolean keeps(String name) {
        return !REMOVED.matcher(name).matches();
    }

    @Override
    public byte[] rewrite(String name, byte[] content) {
        return name.equals(JarFile.MANIFEST_NAME) ? MANIFEST.getBytes(StandardCharsets.UTF_8) : content;
    }
}

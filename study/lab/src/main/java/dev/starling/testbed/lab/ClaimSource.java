package dev.starling.testbed.lab;

import java.util.List;

/**
 * A provider of the claims about one subject. The {@link Catalogue} finds providers through {@code module-info}, or
 * through {@code META-INF/services} on the class path.
 */
public interface ClaimSource {
    /** Returns the claims in presentation order. */
    List<Claim> claims();
}

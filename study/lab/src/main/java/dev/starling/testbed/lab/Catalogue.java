package dev.starling.testbed.lab;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;

/** The catalogue of all claims, collected from every {@link ClaimSource}. */
public final class Catalogue {
    /** All claims, in presentation order. */
    public static final List<Claim> CLAIMS = all();

    private Catalogue() {}

    private static List<Claim> all() {
        return ServiceLoader.load(ClaimSource.class, Catalogue.class.getClassLoader()).stream()
                .flatMap(source -> source.get().claims().stream())
                .toList();
    }

    /** Returns the claim with this name. */
    public static Optional<Claim> find(String name) {
        return CLAIMS.stream().filter(claim -> claim.name().equals(name)).findFirst();
    }
}

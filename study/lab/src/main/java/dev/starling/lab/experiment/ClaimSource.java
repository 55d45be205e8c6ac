package dev.starling.lab.experiment;

import java.util.List;

/**
 * A provider of the claims about one subject. The {@link Catalogue} finds providers through {@code module-info}, or
 * through {@code META-INF/services} on the class path.
 */
public interface ClaimSource {
    /** Returns the claims in presentation order. */
    List<Claim> claims();

    /** Returns the heading under which a report groups the claims. */
    default String subject() {
        return Catalogue.OTHER_SUBJECT;
    }

    /** Returns the definitions of the symbols and terms that the claims use. */
    default List<Symbol> symbols() {
        return List.of();
    }

    /** A symbol or term, and its meaning in the claims of one subject. */
    record Symbol(String name, String meaning) {}
}

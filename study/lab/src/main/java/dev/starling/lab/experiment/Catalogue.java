package dev.starling.lab.experiment;

import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The catalogue of all claims, collected from every {@link ClaimSource}. */
public final class Catalogue {
    /** The subject of claims whose source names none. */
    static final String OTHER_SUBJECT = "Other claims";

    /** The subjects with their claims, in presentation order. */
    private static final List<Subject> SUBJECTS =
            ServiceLoader.load(ClaimSource.class, Catalogue.class.getClassLoader()).stream()
                    .map(ServiceLoader.Provider::get)
                    .map(source -> new Subject(source.subject(), source.symbols(), source.claims()))
                    .toList();

    /** All claims, in presentation order. */
    public static final List<Claim> CLAIMS =
            SUBJECTS.stream().flatMap(subject -> subject.claims().stream()).toList();

    /** The content of one {@link ClaimSource}. */
    record Subject(String title, List<ClaimSource.Symbol> symbols, List<Claim> claims) {}

    private Catalogue() {}

    /** Returns the subject of the claim with this name. A claim outside the catalogue has a subject without symbols. */
    static Subject subjectOf(String name) {
        return SUBJECTS.stream()
                .filter(subject ->
                        subject.claims().stream().anyMatch(claim -> claim.name().equals(name)))
                .findFirst()
                .orElse(new Subject(OTHER_SUBJECT, List.of(), List.of()));
    }

    /** Returns the definitions of the symbols and terms that a text about a claim uses. */
    public static List<ClaimSource.Symbol> symbolsIn(Claim claim, String text) {
        return subjectOf(claim.name()).symbols().stream()
                .filter(symbol -> Stream.of(symbol.name().split(", "))
                        .anyMatch(name -> Pattern.compile("(?<![\\p{L}'-])" + Pattern.quote(name) + "(?![\\p{L}-])")
                                .matcher(text)
                                .find()))
                .toList();
    }

    /** Returns the claim with this name. */
    public static Optional<Claim> find(String name) {
        return CLAIMS.stream().filter(claim -> claim.name().equals(name)).findFirst();
    }
}

package dev.starling.internal.spaces.keys;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Roster;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The names that administrators have given to a space and its persons, as far as one device can decrypt them. */
public final class Names {
    private final ActLog log;
    private final Map<Optional<Bytes>, String> names = new HashMap<>();

    public Names(ActLog log, Roster roster, Keyring keyring) {
        this.log = log;
        roster.all(Body.Name.class).stream()
                .filter(entry -> !roster.isVoid(entry))
                .sorted(Comparator.comparingLong((Entry entry) -> ((Body.Name) entry.body()).number())
                        .thenComparing(Entry::id))
                .map(entry -> (Body.Name) entry.body())
                .forEach(name -> keyring.key(name.key())
                        .flatMap(key -> sealOf(key, name.subject()).open((int) name.number(), name.sealed(), 0))
                        .ifPresent(text ->
                                names.put(name.subject(), Bytes.wrap(text).text())));
    }

    /** Returns the act that replaces the name of a subject. */
    public static Body.Name actFor(
            Optional<Bytes> subject, String name, Bytes key, Keyring keyring, Roster roster, RandomGenerator random) {
        long number = 1
                + roster.all(Body.Name.class).stream()
                        .filter(entry -> !roster.isVoid(entry))
                        .map(entry -> (Body.Name) entry.body())
                        .filter(earlier -> earlier.subject().equals(subject))
                        .mapToLong(Body.Name::number)
                        .max()
                        .orElse(0);
        Seal seal = sealOf(keyring.key(key).orElseThrow(), subject);
        return new Body.Name(
                subject,
                number,
                key,
                seal.seal((int) number, Bytes.EMPTY, Bytes.utf8(name).backingArray(), random));
    }

    private static Seal sealOf(Bytes key, Optional<Bytes> subject) {
        return new Seal(key, Bytes.concat(Bytes.utf8("name:"), subject.orElse(Bytes.EMPTY)));
    }

    public Optional<String> ofSpace() {
        return Optional.ofNullable(names.get(Optional.<Bytes>empty()));
    }

    /** Returns the name of an invitation or a person. A person without its own name has that of its invitation. */
    public Optional<String> of(Bytes subject) {
        return Optional.ofNullable(names.get(Optional.of(subject)))
                .or(() -> log.get(subject).body() instanceof Body.Join join ? of(join.invitation()) : Optional.empty());
    }
}

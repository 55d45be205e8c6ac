package dev.starling.internal.spaces.keys;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Roster;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The names that administrators have given to a space and its persons, as far as one device can decrypt them. */
public final class Names {
    private final ActLog log;
    private final Roster roster;
    private final Keyring keyring;
    /** A name is decrypted when it is first needed, because each new act replaces this object. */
    private final Map<Optional<Bytes>, Optional<String>> names = new HashMap<>();

    public Names(ActLog log, Roster roster, Keyring keyring) {
        this.log = log;
        this.roster = roster;
        this.keyring = keyring;
    }

    /** Returns the acts in effect that name a subject, beginning with the one that prevails. */
    private List<Body.Name> actsFor(Optional<Bytes> subject) {
        return log.namesOf(subject).stream()
                .filter(entry -> !roster.isVoid(entry))
                .sorted(Comparator.comparingLong((Entry entry) -> ((Body.Name) entry.body()).number())
                        .thenComparing(Entry::id)
                        .reversed())
                .map(entry -> (Body.Name) entry.body())
                .toList();
    }

    private Optional<String> decrypt(Optional<Bytes> subject) {
        return actsFor(subject).stream()
                .flatMap(name -> keyring
                        .key(name.key())
                        .flatMap(key -> sealOf(key, subject).open((int) name.number(), name.sealed(), 0))
                        .stream())
                .findFirst()
                .map(text -> Bytes.wrap(text).text());
    }

    /** Returns the act that replaces the name of a subject. */
    public Body.Name actFor(Optional<Bytes> subject, String name, Bytes key, RandomGenerator random) {
        long number =
                1 + actsFor(subject).stream().mapToLong(Body.Name::number).max().orElse(0);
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
        return names.computeIfAbsent(Optional.empty(), this::decrypt);
    }

    /** Returns the name of an invitation or a person. A person without its own name has that of its invitation. */
    public Optional<String> of(Bytes subject) {
        return names.computeIfAbsent(Optional.of(subject), this::decrypt)
                .or(() -> log.get(subject).body() instanceof Body.Join join ? of(join.invitation()) : Optional.empty());
    }
}

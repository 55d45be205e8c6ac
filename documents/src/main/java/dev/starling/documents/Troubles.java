package dev.starling.documents;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/** What keeps the changes of one document from a disk or from others: counted each time, said once. Safe to use from any thread. */
final class Troubles {
    enum Kind {
        TOO_LONG_TO_KEEP(
                "is larger than the 16 MiB that this peer's store holds, so its latest changes are not stored. What is not"
                        + " stored is lost when the last peer that has it ends. Delete content, or continue in another"
                        + " document"),
        NO_ROOM_TO_KEEP(
                "is not kept on disk any further, because the rooms that browsers have opened have used up their quota."
                        + " Its latest changes are lost when the last peer that has it closes it"),
        TOO_LONG_TO_SEND(
                "differs between two peers by more than the 64 MiB that they exchange: they do not become equal."
                        + " Delete from it, or go on in another document"),
        TOO_LONG_FOR_GROUP(
                "has a change of more than the 1 MiB that a group carries: only peers that a stream reaches get it"),
        FULL("takes all the memory that it may (weightMax): changes of others are refused"),
        DAMAGED("was damaged in the store: some changes are missing until somebody comes who has them");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    private final String name;
    private final Consumer<String> counts;
    private final Consumer<String> people;
    private final Set<Kind> said = EnumSet.noneOf(Kind.class);

    Troubles(String name, Consumer<String> counts, Consumer<String> people) {
        // Strangers name rooms.
        this.name = name.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
        this.counts = counts;
        this.people = people;
    }

    void tell(Kind kind) {
        counts.accept("documents-" + kind.name().toLowerCase(Locale.ROOT).replace('_', '-'));
        if (isNew(kind)) {
            people.accept("the document \"" + name + "\" " + kind.text);
        }
    }

    private synchronized boolean isNew(Kind kind) {
        return said.add(kind);
    }

    /** All is on the shelf; the next time that it is not is said again. */
    void kept() {
        if (wasNotKept()) {
            people.accept("the document \"" + name + "\" is kept again, with all that was written meanwhile");
        }
    }

    private synchronized boolean wasNotKept() {
        return said.removeAll(Set.of(Kind.TOO_LONG_TO_KEEP, Kind.NO_ROOM_TO_KEEP));
    }
}

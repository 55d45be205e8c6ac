package dev.starling.cli.frame;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Optional;

/**
 * A record that {@code --json} prints as one line. Its first key is {@code event}, whose value comes from the record's name, so that
 * {@code FailedUnitEvent} is {@code failed-unit}. A record that serves several events starts with the component {@code String event}
 * instead. {@link JsonWriter} describes the other keys.
 *
 * <p>Scripts depend on the output, so renaming such a record or renaming or reordering its components is an incompatible change.
 */
public interface JsonEvent {
    /** Replaces the name of an event or of a key, where Java cannot express it. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target({ElementType.TYPE, ElementType.RECORD_COMPONENT})
    @interface Name {
        String value();
    }

    /** Writes the keys of a record or a map into the enclosing object. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    @interface Inline {}

    /** Returns the value of a key that is omitted if its text is empty. */
    static Optional<String> nonEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    /** Returns the line, without a line terminator. */
    default String toJson() {
        return JsonWriter.line((Record) this);
    }
}

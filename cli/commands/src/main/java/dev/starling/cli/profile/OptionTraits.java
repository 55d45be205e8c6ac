package dev.starling.cli.profile;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the traits of an option beside its picocli annotation. On a class, it adds traits to all options of that class.
 * {@code DeclarationsTest} requires it on every option that is newer than 0.1.0-M5, so one without traits has an empty list.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.FIELD, ElementType.TYPE})
public @interface OptionTraits {
    OptionTrait[] value();
}

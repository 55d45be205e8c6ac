package dev.starling.testing.accounts;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test whose worlds are only recounted before they close, because they never become idle, are too large to wait for, or must
 * close while they work. Prefer {@link StillUses}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface EndsBusy {
    /** The reason. */
    String value();
}

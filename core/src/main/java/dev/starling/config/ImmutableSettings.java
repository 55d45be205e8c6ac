package dev.starling.config;

import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The base of Starling's immutable, thread-safe settings. Start from a constant such as {@code DEFAULT}. Each setting
 * has a method that returns its value, and one that returns a changed copy, which throws an
 * {@link IllegalArgumentException} if the result is invalid:
 *
 * {@snippet :
 * RelayLimits limits = RelayLimits.DEFAULT.reservations(100).circuits(200);
 * }
 *
 * <p>There are no public constructors, so a release can add settings. Applications do not extend this class. In a
 * subclass, each field has a public accessor of the same name, and is assigned only within {@link #with}.
 *
 * @param <T> the subclass
 */
public abstract class ImmutableSettings<T extends ImmutableSettings<T>> implements Cloneable {
    /** Creates the settings that the subclass's field initializers define. */
    protected ImmutableSettings() {}

    /** Returns a validated copy to which {@code change} has been applied. */
    @SuppressWarnings("unchecked") // The clone has the class of this object, which is T.
    protected final T with(Consumer<T> change) {
        T copy;
        try {
            copy = (T) super.clone();
        } catch (CloneNotSupportedException impossible) {
            throw new AssertionError(impossible);
        }
        change.accept(copy);
        copy.validate();
        // As with final fields, a thread that sees the copy also sees its values.
        VarHandle.storeStoreFence();
        return copy;
    }

    /** Throws an {@link IllegalArgumentException} if the values are invalid. */
    protected void validate() {}

    /** Returns whether the other object has the same class and equal values. */
    @Override
    @SuppressWarnings("EqualsGetClass") // Each subclass is a separate, final type.
    public final boolean equals(@Nullable Object other) {
        return other == this
                || (other != null
                        && other.getClass() == getClass()
                        && values().equals(((ImmutableSettings<?>) other).values()));
    }

    /** Returns a hash code of the values. */
    @Override
    public final int hashCode() {
        return values().hashCode();
    }

    /** Returns the name and the value of each setting. */
    @Override
    public final String toString() {
        String values = values().toString();
        return getClass().getSimpleName() + "[" + values.substring(1, values.length() - 1) + "]";
    }

    private Map<String, @Nullable Object> values() {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (Field field : getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                try {
                    values.put(
                            field.getName(),
                            getClass().getMethod(field.getName()).invoke(this));
                } catch (ReflectiveOperationException missing) {
                    throw new IllegalStateException("the setting " + field + " needs a public accessor", missing);
                }
            }
        }
        return values;
    }
}

package dev.starling.internal.junit.threads;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reaches private members of the JDK without opening their packages to the whole class path. This class is thread-safe. */
public final class JdkMembers {
    /** The fields of each class and of its superclasses in {@code java.base}. */
    private static final ClassValue<Map<String, Field>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, Field> computeValue(Class<?> type) {
            Map<String, Field> fields = new HashMap<>();
            for (Class<?> declaring = type; declaring != null; declaring = declaring.getSuperclass()) {
                if (isInJavaBase(declaring)) {
                    for (Field field : declaring.getDeclaredFields()) {
                        fields.putIfAbsent(field.getName(), open(field));
                    }
                }
            }
            return fields;
        }
    };

    private static volatile Consumer<AccessibleObject> opener = member -> member.setAccessible(true);

    private JdkMembers() {}

    /** Called by the agent with a function that acts from inside {@code java.base}. */
    public static void openWith(Consumer<AccessibleObject> value) {
        opener = value;
    }

    private static <T extends AccessibleObject> T open(T member) {
        opener.accept(member);
        return member;
    }

    private static boolean isInJavaBase(Class<?> type) {
        return type.getModule().equals(Object.class.getModule());
    }

    public static @Nullable Object get(Object target, String name) {
        try {
            return field(target, name).get(target);
        } catch (IllegalAccessException e) {
            throw missing(target, name, e);
        }
    }

    static void set(Object target, String name, Object value) {
        try {
            field(target, name).set(target, value);
        } catch (IllegalAccessException e) {
            throw missing(target, name, e);
        }
    }

    private static Field field(Object target, String name) {
        Field field = FIELDS.get(target.getClass()).get(name);
        if (field == null) {
            throw missing(target, name, null);
        }
        return field;
    }

    /** Calls the JDK's method with the given name and number of parameters. */
    public static @Nullable Object call(Object target, String name, @Nullable Object... arguments) {
        for (Class<?> type = target.getClass(); type != null; type = type.getSuperclass()) {
            for (Method method : isInJavaBase(type) ? type.getDeclaredMethods() : new Method[0]) {
                if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                    return call(target, method, arguments);
                }
            }
        }
        throw missing(target, name, null);
    }

    /** Calls a method of the JDK, and throws what it throws. */
    public static @Nullable Object call(Object target, Method method, @Nullable Object[] arguments) {
        try {
            return open(method).invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw JdkMembers.<RuntimeException>rethrow(e.getTargetException());
        } catch (IllegalAccessException e) {
            throw missing(target, method.getName(), e);
        }
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"
    }) // The caller of the intercepted method expects that method's checked exceptions.
    private static <T extends Throwable> T rethrow(Throwable thrown) throws T {
        throw (T) thrown;
    }

    private static IllegalStateException missing(Object target, String name, @Nullable Throwable cause) {
        return new IllegalStateException(
                "Starling's agent cannot reach " + target.getClass().getName() + "." + name + " on JDK "
                        + Runtime.version() + "; use JDK 21 or 25",
                cause);
    }
}

package dev.starling.testing.accounts;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Reads a field, or calls a method without parameters, whatever its access level. */
interface Getter {
    @Nullable
    Object get(Object owner);

    /** Uses a {@code VarHandle}, because {@code Field.get} is several times slower when it alternates between thousands of fields. */
    static Getter of(Field field) {
        try {
            VarHandle handle = MethodHandles.privateLookupIn(field.getDeclaringClass(), MethodHandles.lookup())
                    .unreflectVarHandle(field);
            return switch (field.getType().getName()) {
                case "int" -> owner -> (int) handle.get(owner);
                case "long" -> owner -> (long) handle.get(owner);
                case "boolean" -> owner -> (boolean) handle.get(owner);
                default -> owner -> handle.get(owner);
            };
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }

    /** Finds a member by its name, which ends with parentheses for a method. */
    static Getter find(Class<?> type, String name) {
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
                if (name.equals(field.getName())) {
                    return of(field);
                }
            }
            // The default methods of interfaces come last.
            for (Method method : level == Object.class ? type.getMethods() : level.getDeclaredMethods()) {
                if (method.getParameterCount() == 0
                        && name.equals(method.getName() + "()")
                        && method.trySetAccessible()) {
                    return owner -> call(method, owner);
                }
            }
        }
        throw new IllegalArgumentException(type.getName() + " has no member " + name + "; update accounts.txt");
    }

    private static @Nullable Object call(Method method, Object owner) {
        try {
            return method.invoke(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + method, e);
        }
    }
}

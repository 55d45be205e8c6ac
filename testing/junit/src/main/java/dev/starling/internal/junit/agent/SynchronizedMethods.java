package dev.starling.internal.junit.agent;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.objectweb.asm.Type;

/** The methods that have lost their {@code synchronized} modifier to {@link MethodBracket}. This class is thread-safe. */
final class SynchronizedMethods {
    private static final Map<String, Set<String>> BY_CLASS = new ConcurrentHashMap<>();

    private SynchronizedMethods() {}

    static void record(String owner, Set<String> methods) {
        if (!methods.isEmpty()) {
            BY_CLASS.put(owner, methods);
        }
    }

    static boolean anyIn(String owner) {
        return BY_CLASS.containsKey(owner);
    }

    /** The default {@code serialVersionUID} of a class depends on the modifier, so serialization must still see it. */
    static Hook forSerialization() {
        InvocationHandler handler = (receiver, unused, arguments) -> arguments[0] instanceof Method method
                        && BY_CLASS.getOrDefault(Type.getInternalName(method.getDeclaringClass()), Set.of())
                                .contains(method.getName().concat(Type.getMethodDescriptor(method)))
                ? (Object) (method.getModifiers() | Modifier.SYNCHRONIZED)
                : null;
        return new Hook(Bridge.NAME, BridgeMethod.MODIFIERS.methodName, () -> handler);
    }
}

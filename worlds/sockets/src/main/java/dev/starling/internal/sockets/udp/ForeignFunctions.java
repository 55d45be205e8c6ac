package dev.starling.internal.sockets.udp;

import dev.starling.internal.sockets.socket.NativeAccess;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Links C functions through the foreign function API, which is final from JDK 22 (JEP 454). This module is compiled for Java 21, so it
 * links by reflection. Calls through the resulting handle use no reflection.
 */
final class ForeignFunctions {
    private static final int FIRST_JDK = 22;

    private ForeignFunctions() {}

    /** Tests whether the JDK has the API and this module may use it without a warning. */
    static boolean isAvailable() {
        return Runtime.version().feature() >= FIRST_JDK && NativeAccess.isEnabledFor(ForeignFunctions.class);
    }

    /**
     * Returns setsockopt(2) as a handle of the type {@code (int socket, int level, int option) int}.
     *
     * @param value a direct buffer, whose content at the time of each call is the option's value
     * @throws UnsupportedOperationException if the platform has no such function
     */
    static MethodHandle setsockopt(ByteBuffer value) throws ReflectiveOperationException {
        MethodHandle handle =
                link("setsockopt", signature("JAVA_INT", "JAVA_INT", "JAVA_INT", "JAVA_INT", "ADDRESS", "JAVA_INT"));
        return MethodHandles.insertArguments(handle, 3, segmentOf(value), value.remaining());
    }

    /**
     * Returns recvmsg(2) of a 64-bit system as a handle of the type {@code (int socket, int flags) long}.
     *
     * @param message a direct buffer that begins with the {@code struct msghdr}
     * @throws UnsupportedOperationException if the platform has no such function
     */
    static MethodHandle recvmsg(ByteBuffer message) throws ReflectiveOperationException {
        MethodHandle handle = link("recvmsg", signature("JAVA_LONG", "JAVA_INT", "ADDRESS", "JAVA_INT"));
        return MethodHandles.insertArguments(handle, 1, segmentOf(message));
    }

    static long addressOf(ByteBuffer direct) throws ReflectiveOperationException {
        return (long) type("MemorySegment").getMethod("address").invoke(segmentOf(direct));
    }

    private static Object segmentOf(ByteBuffer direct) throws ReflectiveOperationException {
        return type("MemorySegment").getMethod("ofBuffer", Buffer.class).invoke(null, direct);
    }

    private static MethodHandle link(String name, Object signature) throws ReflectiveOperationException {
        Class<?> linkerType = type("Linker");
        Class<?> segmentType = type("MemorySegment");
        Class<?> descriptorType = type("FunctionDescriptor");
        Object linker;
        try {
            linker = linkerType.getMethod("nativeLinker").invoke(null);
        } catch (InvocationTargetException unsupported) {
            throw new UnsupportedOperationException("this platform has no native linker", unsupported);
        }
        Object library = linkerType.getMethod("defaultLookup").invoke(linker);
        Optional<?> found = (Optional<?>)
                type("SymbolLookup").getMethod("find", String.class).invoke(library, name);
        Object function = found.orElseThrow(() -> new UnsupportedOperationException("the C library has no " + name));
        Object options = Array.newInstance(type("Linker$Option"), 0);
        return (MethodHandle) linkerType
                .getMethod("downcallHandle", segmentType, descriptorType, options.getClass())
                .invoke(linker, function, signature, options);
    }

    /** Returns the descriptor of a function. The types are names of constants in {@code ValueLayout}. */
    private static Object signature(String result, String... parameters) throws ReflectiveOperationException {
        Class<?> layoutType = type("MemoryLayout");
        Object layouts = Array.newInstance(layoutType, parameters.length);
        for (int i = 0; i < parameters.length; i++) {
            Array.set(layouts, i, layout(parameters[i]));
        }
        return type("FunctionDescriptor")
                .getMethod("of", layoutType, layouts.getClass())
                .invoke(null, layout(result), layouts);
    }

    private static Object layout(String name) throws ReflectiveOperationException {
        return type("ValueLayout").getField(name).get(null);
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName("java.lang.foreign." + name);
    }
}

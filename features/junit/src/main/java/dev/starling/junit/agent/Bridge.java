package dev.starling.junit.agent;

import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.runtime.ObjectMethods;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Generates the one class to which rewritten code refers. It is defined in {@code java.base}, so every class loader and module sees it. It
 * holds the handlers of the hooks, and wraps the two native clock methods, which have no body to put a hook in.
 */
final class Bridge {
    static final String NAME = "java/lang/runtime/StarlingBridge";
    static final String HANDLERS = "handlers";
    static final String HANDLERS_TYPE = Type.getDescriptor(IntFunction.class);
    static final String SYSTEM = "java/lang/System";
    static final List<String> CLOCKS = List.of("currentTimeMillis", "nanoTime");

    private Bridge() {}

    static void define(Instrumentation instrumentation, IntFunction<@Nullable InvocationHandler> handlers)
            throws ReflectiveOperationException {
        // This also opens the package to the rest of the class path, so it is one that no library wants to reflect on.
        instrumentation.redefineModule(
                Object.class.getModule(),
                Set.of(),
                Map.of(),
                Map.of(ObjectMethods.class.getPackageName(), Set.of(Bridge.class.getModule())),
                Set.of(),
                Map.of());
        MethodHandles.privateLookupIn(ObjectMethods.class, MethodHandles.lookup())
                .defineClass(generate())
                .getField(HANDLERS)
                .set(null, handlers);
    }

    private static byte[] generate() {
        int access = Opcodes.ACC_PUBLIC | Opcodes.ACC_STATIC;
        ClassWriter writer = new ClassWriter(0);
        writer.visit(Opcodes.V17, Opcodes.ACC_PUBLIC | Opcodes.ACC_FINAL, NAME, null, "java/lang/Object", null);
        writer.visitField(access, HANDLERS, HANDLERS_TYPE, null, null).visitEnd();
        for (String clock : CLOCKS) {
            MethodVisitor method = writer.visitMethod(access, clock, "()J", null, null);
            method.visitCode();
            method.visitMethodInsn(Opcodes.INVOKESTATIC, SYSTEM, clock, "()J", false);
            method.visitInsn(Opcodes.LRETURN);
            method.visitMaxs(2, 0);
            method.visitEnd();
        }
        writer.visitEnd();
        return writer.toByteArray();
    }
}

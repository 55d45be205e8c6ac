package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.threads.JdkMembers;
import dev.starling.internal.junit.threads.ThreadScope;
import java.lang.instrument.Instrumentation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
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
 * holds the handlers of the hooks, and a {@link BridgeMethod} for each instruction or native method that has no body to put a hook in.
 */
final class Bridge {
    static final String NAME = "java/lang/runtime/StarlingBridge";
    static final String HANDLERS = "handlers";
    /** This field is null until a test simulates threads, so that the hooks for those cost other tests next to nothing. */
    static final String THREAD_HANDLERS = "threadHandlers";

    static final String HANDLERS_TYPE = Type.getDescriptor(IntFunction.class);
    static final String SYSTEM = "java/lang/System";
    static final List<String> CLOCKS = List.of("currentTimeMillis", "nanoTime");

    private static final String OPEN = "open";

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
        Class<?> bridge = MethodHandles.privateLookupIn(ObjectMethods.class, MethodHandles.lookup())
                .defineClass(generate());
        bridge.getField(HANDLERS).set(null, handlers);
        Field threadHandlers = bridge.getField(THREAD_HANDLERS);
        ThreadScope.beforeUse(() -> {
            try {
                threadHandlers.set(null, handlers);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("Starling's agent cannot turn on its hooks for threads", e);
            }
        });
        Method open = bridge.getDeclaredMethod(OPEN, AccessibleObject.class);
        open.setAccessible(true);
        JdkMembers.openWith(member -> {
            try {
                open.invoke(null, member);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Starling's agent cannot open " + member, e);
            }
        });
    }

    private static byte[] generate() {
        int access = Opcodes.ACC_PUBLIC | Opcodes.ACC_STATIC;
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        writer.visit(Opcodes.V17, Opcodes.ACC_PUBLIC | Opcodes.ACC_FINAL, NAME, null, "java/lang/Object", null);
        writer.visitField(access, HANDLERS, HANDLERS_TYPE, null, null).visitEnd();
        writer.visitField(access, THREAD_HANDLERS, HANDLERS_TYPE, null, null).visitEnd();
        for (BridgeMethod method : BridgeMethod.values()) {
            method.generate(writer.visitMethod(access, method.methodName, method.descriptor, null, null));
        }
        String member = Type.getInternalName(AccessibleObject.class);
        MethodVisitor open =
                writer.visitMethod(Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC, OPEN, "(L" + member + ";)V", null, null);
        open.visitCode();
        open.visitVarInsn(Opcodes.ALOAD, 0);
        open.visitInsn(Opcodes.ICONST_1);
        open.visitMethodInsn(Opcodes.INVOKEVIRTUAL, member, "setAccessible", "(Z)V", false);
        open.visitInsn(Opcodes.RETURN);
        open.visitMaxs(0, 0);
        open.visitEnd();
        writer.visitEnd();
        return writer.toByteArray();
    }
}

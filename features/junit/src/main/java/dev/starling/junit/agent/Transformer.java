package dev.starling.junit.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.starling.junit.scope.Caller;
import java.lang.instrument.ClassFileTransformer;
import java.nio.ByteBuffer;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Chooses the classes to rewrite: those with hooks, and those that call a native clock method. It is thread-safe. */
final class Transformer implements ClassFileTransformer {
    private static final int MAJOR_VERSION_OFFSET = 6;

    private final List<Hook> hooks;
    private final Set<String> owners = new HashSet<>(ClockHooks.JDK_READERS);
    private final Set<Integer> inserted = ConcurrentHashMap.newKeySet();

    Transformer(List<Hook> hooks) {
        this.hooks = hooks;
        hooks.forEach(hook -> owners.add(hook.owner()));
    }

    Class<?>[] loadJdkClasses() {
        List<Class<?>> classes = new ArrayList<>();
        for (String owner : owners) {
            try {
                classes.add(Class.forName(owner.replace('/', '.'), false, null));
            } catch (ClassNotFoundException absent) {
                // It belongs to another class loader or JDK version, and is rewritten if it is ever loaded.
            }
        }
        return classes.toArray(Class<?>[]::new);
    }

    /** Fails if the JDK has renamed a method, whose calls would then escape unnoticed. */
    void requireHooksIn(Class<?>[] classes) {
        List<String> names = Arrays.stream(classes).map(Type::getInternalName).toList();
        List<String> missing = IntStream.range(0, hooks.size())
                .filter(index -> !inserted.contains(index))
                .mapToObj(hooks::get)
                .filter(hook -> names.contains(hook.owner()))
                .map(hook -> hook.owner() + "." + hook.method())
                .toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("Starling's agent cannot intercept " + missing + " on JDK "
                    + Runtime.version() + "; use JDK 21 or 25, or remove -javaagent");
        }
    }

    @Override
    public byte @Nullable [] transform(
            Module module,
            @Nullable ClassLoader loader,
            @Nullable String name,
            @Nullable Class<?> redefined,
            @Nullable ProtectionDomain domain,
            byte[] bytes) {
        if (name == null) {
            return null;
        }
        boolean clocks = Caller.isJdk(module) ? ClockHooks.JDK_READERS.contains(name) : mentionsClock(bytes);
        try {
            return clocks || owners.contains(name) ? rewrite(name, bytes, clocks) : null;
        } catch (RuntimeException | LinkageError e) {
            // The JVM would discard the exception, and a logger might load further classes.
            System.err.println(
                    "Starling's agent cannot rewrite " + name + ", so simulations do not see its calls: " + e);
            return null;
        }
    }

    private static boolean mentionsClock(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        return text.contains(Bridge.SYSTEM) && Bridge.CLOCKS.stream().anyMatch(text::contains);
    }

    private byte[] rewrite(String owner, byte[] bytes, boolean clocks) {
        // ASM rejects versions that are newer than itself, and the application's build may have selected an older ASM.
        short version = ByteBuffer.wrap(bytes).getShort(MAJOR_VERSION_OFFSET);
        ClassReader reader = new ClassReader(withVersion(bytes.clone(), Math.min(version, Opcodes.V17)));
        ClassWriter writer = new ClassWriter(reader, 0);
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access,
                    String name,
                    String descriptor,
                    @Nullable String signature,
                    String @Nullable [] exceptions) {
                MethodVisitor method = super.visitMethod(access, name, descriptor, signature, exceptions);
                if ((access & (Opcodes.ACC_NATIVE | Opcodes.ACC_ABSTRACT)) != 0) {
                    return method;
                }
                for (int i = 0; i < hooks.size(); i++) {
                    Hook hook = hooks.get(i);
                    if (hook.owner().equals(owner) && name.concat(descriptor).startsWith(hook.method())) {
                        method = new HookInserter(method, i, access, name, descriptor, version >= Opcodes.V1_6);
                        inserted.add(i);
                    }
                }
                return clocks ? new ClockCallRewriter(method) : method;
            }
        };
        reader.accept(visitor, 0);
        return withVersion(writer.toByteArray(), version);
    }

    private static byte[] withVersion(byte[] bytes, int version) {
        ByteBuffer.wrap(bytes).putShort(MAJOR_VERSION_OFFSET, (short) version);
        return bytes;
    }
}

package dev.starling.internal.junit.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.starling.internal.junit.scope.Caller;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.nio.ByteBuffer;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Chooses the classes to rewrite: those with hooks, those that call a native clock method, and those of each {@link ClassKind}. It is thread-safe. */
final class Transformer implements ClassFileTransformer {
    private static final int MAJOR_VERSION_OFFSET = 6;

    private static final class Rewritten {
        final byte[] original;
        final byte @Nullable [] result;

        Rewritten(byte[] original, byte @Nullable [] result) {
            this.original = original;
            this.result = result;
        }
    }

    /** Each start of a node loads these again. */
    private final Map<String, Rewritten> freshClasses = new ConcurrentHashMap<>();

    private final HookTable hooks;
    private final Set<String> owners = new HashSet<>(ClockHooks.JDK_READERS);

    Transformer(HookTable hooks) {
        this.hooks = hooks;
        owners.addAll(hooks.owners());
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

    /** Loads and links the rewriters. Doing that during the loading of another class could need that very class. */
    void warmUp() throws IOException {
        try (InputStream in = Objects.requireNonNull(Hashtable.class.getResourceAsStream("Hashtable.class"))) {
            byte[] bytes = in.readAllBytes();
            for (ClassKind kind : List.of(ClassKind.JDK_CONCURRENT, ClassKind.PROJECT)) {
                var unused = rewrite("", bytes, kind, mentionsClock(bytes), /* unsynchronizes= */ true);
            }
        }
    }

    /** Returns the JDK's classes without hooks that must be rewritten although the JVM has already loaded them. */
    Class<?>[] otherLoadedClasses(Instrumentation instrumentation) {
        return Arrays.stream(instrumentation.getAllLoadedClasses())
                .filter(type -> type.getClassLoader() == null && instrumentation.isModifiableClass(type))
                .filter(type -> !owners.contains(Type.getInternalName(type))
                        && ClassKind.ofJdk(Type.getInternalName(type)) != ClassKind.UNTOUCHED)
                .toArray(Class<?>[]::new);
    }

    /** Fails if the JDK has renamed a method, whose calls would then escape unnoticed. */
    void requireHooksIn(Class<?>[] classes) {
        List<String> missing =
                hooks.missing(Arrays.stream(classes).map(Type::getInternalName).toList());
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
        ClassKind kind = ClassKind.of(module, loader, name, domain);
        if (kind != ClassKind.FRESH) {
            return transform(module, name, kind, redefined != null, bytes);
        }
        Rewritten earlier = freshClasses.get(name);
        if (earlier != null && Arrays.equals(earlier.original, bytes)) {
            return earlier.result;
        }
        byte[] result = transform(module, name, kind, redefined != null, bytes);
        freshClasses.put(name, new Rewritten(bytes, result));
        return result;
    }

    private byte @Nullable [] transform(Module module, String name, ClassKind kind, boolean loaded, byte[] bytes) {
        boolean clocks = Caller.isJdk(module) ? ClockHooks.JDK_READERS.contains(name) : mentionsClock(bytes);
        if (kind != ClassKind.UNTOUCHED) {
            // The JVM does not let a loaded class change its modifiers.
            boolean unsynchronizes = kind.isApplication() && (!loaded || SynchronizedMethods.anyIn(name));
            byte[] rewritten = tryRewrite(name, bytes, kind, clocks, unsynchronizes);
            if (rewritten != null) {
                return rewritten;
            }
        }
        return clocks || owners.contains(name) ? tryRewrite(name, bytes, ClassKind.UNTOUCHED, clocks, false) : null;
    }

    private static boolean mentionsClock(byte[] bytes) {
        String text = new String(bytes, ISO_8859_1);
        return text.contains(Bridge.SYSTEM) && Bridge.CLOCKS.stream().anyMatch(text::contains);
    }

    private byte @Nullable [] tryRewrite(
            String name, byte[] bytes, ClassKind kind, boolean clocks, boolean unsynchronizes) {
        try {
            return rewrite(name, bytes, kind, clocks, unsynchronizes);
        } catch (RuntimeException | LinkageError e) {
            // The JVM would discard the exception, and a logger might load further classes.
            System.err.println("Starling's agent cannot rewrite " + name + ", so simulations do not see its "
                    + (kind == ClassKind.UNTOUCHED ? "calls: " : "monitors: ") + e);
            return null;
        }
    }

    private byte[] rewrite(String name, byte[] bytes, ClassKind kind, boolean clocks, boolean unsynchronizes) {
        // ASM rejects versions that are newer than itself, and the application's build may have selected an older ASM.
        short version = ByteBuffer.wrap(bytes).getShort(MAJOR_VERSION_OFFSET);
        ClassReader reader = new ClassReader(withVersion(bytes.clone(), Math.min(version, Opcodes.V17)));
        ClassSurvey survey = new ClassSurvey(reader);
        // Before Java 5, code could not load a class as a constant.
        Map<String, Integer> unsynchronized =
                unsynchronizes && version >= Opcodes.V1_5 ? survey.synchronizedMethods : Map.of();
        ClassWriter writer = new ClassWriter(reader, 0);
        reader.accept(
                new ClassRewriter(
                        writer,
                        hooks,
                        new ClassRewriter.Plan(kind, version, clocks, survey.volatileFields, unsynchronized)),
                0);
        byte[] rewritten = withVersion(writer.toByteArray(), version);
        SynchronizedMethods.record(name, unsynchronized.keySet());
        return rewritten;
    }

    private static byte[] withVersion(byte[] bytes, int version) {
        ByteBuffer.wrap(bytes).putShort(MAJOR_VERSION_OFFSET, (short) version);
        return bytes;
    }
}

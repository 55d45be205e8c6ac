package dev.starling.junit.scope;

import java.lang.StackWalker.StackFrame;
import java.security.CodeSource;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The code of the application or of a library that has called an intercepted method, as the stack shows it. */
public final class Caller {
    private enum Role {
        /** The frames of the interception itself. */
        AGENT,
        /** The JDK and the standard libraries of other languages, which act for their caller. */
        RUNTIME,
        /** Class loaders, the simulator's scheduler, logging frameworks and test runners, whose own calls are left alone. */
        INFRASTRUCTURE,
        APPLICATION
    }

    private static final List<String> AGENT = List.of("dev.starling.junit.agent.", "dev.starling.junit.scope.");
    private static final List<String> LANGUAGES = List.of("kotlin.", "scala.");
    private static final List<String> INFRASTRUCTURE = List.of(
            "dev.starling.sim.handler.",
            "java.util.logging.",
            "java.util.ServiceLoader",
            "jdk.internal.loader.",
            "sun.net.www.protocol.file.",
            "sun.net.www.protocol.jar.",
            "ch.qos.logback.",
            "org.slf4j.",
            "org.apache.logging.",
            "org.apache.maven.surefire.",
            "org.gradle.",
            "org.jacoco.",
            "com.intellij.rt.");

    private static final ClassValue<Role> ROLES = new ClassValue<>() {
        @Override
        protected Role computeValue(Class<?> type) {
            Predicate<String> isPrefix = type.getName()::startsWith;
            if (AGENT.stream().anyMatch(isPrefix)) {
                return Role.AGENT;
            }
            if (ClassLoader.class.isAssignableFrom(type)
                    || INFRASTRUCTURE.stream().anyMatch(isPrefix)) {
                return Role.INFRASTRUCTURE;
            }
            return isJdk(type.getModule()) || LANGUAGES.stream().anyMatch(isPrefix) ? Role.RUNTIME : Role.APPLICATION;
        }
    };

    private static final StackWalker WALKER =
            StackWalker.getInstance(Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE), 32);

    /** The stack, beginning with the intercepted method. */
    private final List<StackFrame> frames;

    private final int index;
    private final @Nullable Class<?> initializing;

    private Caller(List<StackFrame> frames, int index, @Nullable Class<?> initializing) {
        this.frames = frames;
        this.index = index;
        this.initializing = initializing;
    }

    /** Returns the caller, or null if the JDK or other infrastructure makes the call for its own purposes. */
    public static @Nullable Caller find() {
        List<StackFrame> stack = WALKER.walk(Stream::toList);
        List<StackFrame> frames = stack.subList(skip(stack, Role.AGENT), stack.size());
        int index = skip(frames, Role.RUNTIME);
        if (index == frames.size() || role(frames.get(index)) == Role.INFRASTRUCTURE) {
            return null;
        }
        for (StackFrame frame : frames) {
            if (frame.getMethodName().equals("<clinit>")) {
                Class<?> type = frame.getDeclaringClass();
                return isJdk(type.getModule()) ? null : new Caller(frames, index, type);
            }
        }
        return new Caller(frames, index, null);
    }

    private static int skip(List<StackFrame> frames, Role role) {
        int index = 0;
        while (index < frames.size() && role(frames.get(index)) == role) {
            index++;
        }
        return index;
    }

    private static Role role(StackFrame frame) {
        return ROLES.get(frame.getDeclaringClass());
    }

    /** Some modules of the JDK, such as {@code jdk.random} on JDK 21, belong to the application's class loader. */
    public static boolean isJdk(Module module) {
        ClassLoader loader = module.getClassLoader();
        return loader == null
                || loader.equals(ClassLoader.getPlatformClassLoader())
                || (module.isNamed() && module.getName().startsWith("jdk.") && module.getLayer() != null);
    }

    /** Returns the class whose static initializer is running, or null. */
    public @Nullable String initializingClass() {
        return initializing == null ? null : initializing.getName();
    }

    /** Returns whether no other method of the JDK lies between the caller and the intercepted method. */
    public boolean isDirect() {
        return index == 1;
    }

    /** Names the calling and the called method. It omits lines and the numbers of lambdas, so that a replay survives a small edit. */
    String site() {
        StackFrame frame = frames.get(index);
        String method = frame.getMethodName();
        return frame.getClassName() + "." + (method.contains("$") ? "lambda" : method) + " "
                + frames.get(index - 1).getMethodName();
    }

    /** Returns the source location. If it is in a library, the nearest location in the project's own classes follows. */
    String location() {
        StackFrame first = frames.get(index);
        return format(first)
                + frames.stream()
                        .filter(frame -> role(frame) == Role.APPLICATION && isInFolder(frame.getDeclaringClass()))
                        .findFirst()
                        .filter(own -> !own.equals(first))
                        .map(own -> ", called from " + format(own))
                        .orElse("");
    }

    private static boolean isInFolder(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source != null && String.valueOf(source.getLocation()).endsWith("/");
    }

    private static String format(StackFrame frame) {
        return new StackTraceElement(
                        frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber())
                .toString();
    }
}

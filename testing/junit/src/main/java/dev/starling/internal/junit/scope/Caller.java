package dev.starling.internal.junit.scope;

import java.lang.StackWalker.StackFrame;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Arrays;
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

    /** The location of a stack that has no frame of the application. */
    public static final String IN_JDK = "a place in the JDK";

    private static final List<String> AGENT = List.of(
            "dev.starling.internal.junit.agent.",
            "dev.starling.internal.junit.scope.",
            "dev.starling.internal.junit.threads.");
    private static final List<String> NOT_APPLICATION = List.of("java.", "jdk.", "sun.", "kotlin.", "dev.starling.");
    private static final List<String> LANGUAGES = List.of("kotlin.", "scala.");
    private static final List<String> INFRASTRUCTURE = List.of(
            "dev.starling.internal.simulator.handler.",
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
            "org.mockito.",
            "net.bytebuddy.",
            "com.intellij.rt.");

    private static final ClassValue<Role> ROLES = new ClassValue<>() {
        @Override
        protected Role computeValue(Class<?> type) {
            Predicate<String> isPrefix = type.getName()::startsWith;
            if (ClassLoader.class.isAssignableFrom(type)
                    || INFRASTRUCTURE.stream().anyMatch(isPrefix)) {
                return Role.INFRASTRUCTURE;
            }
            if (AGENT.stream().anyMatch(isPrefix)) {
                return Role.AGENT;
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
            Class<?> type = frame.getDeclaringClass();
            // The initializer of a fresh class runs at each start, so it is ordinary code of its node.
            if (frame.getMethodName().equals("<clinit>") && !(type.getClassLoader() instanceof FreshClassLoader)) {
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

    /** Returns the innermost location of a stack that is in the application or in a library. */
    public static String location(StackTraceElement[] stack) {
        return Arrays.stream(stack)
                .filter(frame -> OwnPackages.contain(frame.getClassName())
                        || NOT_APPLICATION.stream().noneMatch(frame.getClassName()::startsWith))
                .findFirst()
                .map(frame -> new StackTraceElement(
                                frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber())
                        .toString())
                .orElse(IN_JDK);
    }

    public static boolean isInfrastructure(Class<?> type) {
        return ROLES.get(type) == Role.INFRASTRUCTURE;
    }

    /** Returns whether a class comes from a folder, and so probably from the project's own build. */
    public static boolean isInFolder(Class<?> type) {
        return isFolder(type.getProtectionDomain());
    }

    public static boolean isFolder(@Nullable ProtectionDomain domain) {
        CodeSource source = domain == null ? null : domain.getCodeSource();
        return source != null && String.valueOf(source.getLocation()).endsWith("/");
    }

    private static String format(StackFrame frame) {
        return new StackTraceElement(
                        frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber())
                .toString();
    }
}

package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.FreshClassLoader;
import dev.starling.internal.junit.scope.OwnPackages;
import java.security.ProtectionDomain;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How much of a class the agent rewrites for the simulation of threads. */
enum ClassKind {
    /** Starling, test frameworks, loggers and most of the JDK. None of these waits while it holds a monitor. */
    UNTOUCHED,
    /** The JDK's collections that call the application inside a monitor. */
    JDK_COLLECTION,
    /** The JDK's locks. They must run their own exception handlers also in a task that unwinds. */
    JDK_LOCK,
    /** The JDK's pools, timers, queues and futures, and the few other classes that {@link JdkCallRewriter} changes. */
    JDK_CONCURRENT,
    /** A class from a jar. Its lazy initialization runs only once in a JVM, so a task switch there would not replay. */
    LIBRARY,
    /** A class from a folder, which is taken for the project's own. */
    PROJECT,
    /** A class that is loaded again at each start of a node. */
    FRESH;

    private static final String CONCURRENT = "java/util/concurrent/";
    private static final List<String> UNTOUCHED_PREFIXES = List.of(
            "ch/qos/logback/",
            "com/intellij/",
            "com/sun/proxy/",
            "dev/starling/",
            "java/",
            "javax/",
            "jdk/",
            "net/bytebuddy/",
            "org/apache/logging/",
            "org/apache/maven/",
            "org/assertj/",
            "org/bouncycastle/",
            "org/gradle/",
            "org/jacoco/",
            "org/junit/",
            "org/mockito/",
            "org/objectweb/asm/",
            "org/objenesis/",
            "org/opentest4j/",
            "org/slf4j/",
            "sun/",
            "worker/org/gradle/");
    private static final Set<String> OTHER_JDK_CLASSES = Set.of(
            "java/io/ObjectStreamClass",
            "java/io/RandomAccessFile",
            "java/util/Timer",
            "java/util/TimerTask",
            "java/util/TimerThread",
            "jdk/internal/misc/ThreadFlock");

    static ClassKind of(Module module, @Nullable ClassLoader loader, String name, @Nullable ProtectionDomain domain) {
        if (Caller.isJdk(module)) {
            return ofJdk(name);
        } else if (OwnPackages.contain(name)) {
            return PROJECT;
        } else if (isUntouched(name)) {
            return UNTOUCHED;
        } else if (loader instanceof FreshClassLoader) {
            return FRESH;
        }
        return Caller.isFolder(domain) ? PROJECT : LIBRARY;
    }

    static ClassKind ofJdk(String name) {
        if (name.equals(CONCURRENT + "ConcurrentHashMap") || name.startsWith("java/util/Collections$Synchronized")) {
            return JDK_COLLECTION;
        } else if (name.startsWith("java/io/Piped")) {
            // These wait in synchronized methods, as a library may.
            return LIBRARY;
        } else if (!name.startsWith(CONCURRENT)) {
            return OTHER_JDK_CLASSES.contains(name) ? JDK_CONCURRENT : UNTOUCHED;
        }
        String rest = name.substring(CONCURRENT.length());
        if (rest.startsWith("locks/")) {
            return rest.equals("locks/LockSupport") ? UNTOUCHED : JDK_LOCK;
        }
        boolean neverWaits = rest.startsWith("atomic/")
                || rest.startsWith("Concurrent")
                || rest.startsWith("CopyOnWrite")
                || rest.startsWith("ThreadLocalRandom");
        return neverWaits ? UNTOUCHED : JDK_CONCURRENT;
    }

    static boolean isUntouched(String name) {
        for (String prefix : UNTOUCHED_PREFIXES) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    boolean isApplication() {
        return this == LIBRARY || hasSyncSteps();
    }

    boolean hasSyncSteps() {
        return this == PROJECT || this == FRESH;
    }
}

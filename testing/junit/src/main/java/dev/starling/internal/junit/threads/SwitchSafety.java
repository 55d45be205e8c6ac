package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.junit.scope.OwnPackages;
import java.io.Closeable;
import java.lang.StackWalker.StackFrame;
import java.util.Hashtable;
import java.util.List;
import java.util.Vector;
import org.jspecify.annotations.Nullable;

/** Tells from the stack whether a task may hold a monitor that the agent does not see. A switch would then block other tasks in real time. */
final class SwitchSafety {
    private static final StackWalker WALKER = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    /** The JDK's classes that call the application without such a monitor. */
    private static final List<String> SAFE = List.of(
            "java.lang.Thread",
            "java.lang.VirtualThread",
            "java.lang.Iterable",
            "java.lang.runtime.",
            "java.lang.ScopedValue",
            "java.io.File",
            "java.io.RandomAccessFile",
            "java.nio.",
            "java.util.",
            "jdk.internal.vm.");

    private static final List<String> EXCEPTIONS = List.of(
            "java.io.FileReader",
            "java.io.FileWriter",
            "java.nio.channels.Channels",
            "java.util.Hashtable",
            "java.util.Properties",
            "java.util.Vector",
            "java.util.concurrent.CopyOnWrite",
            "java.util.jar.",
            "java.util.logging.",
            "java.util.zip.");

    private SwitchSafety() {}

    private static boolean isSafe(String jdkClass) {
        return SAFE.stream().anyMatch(jdkClass::startsWith)
                && EXCEPTIONS.stream().noneMatch(jdkClass::startsWith);
    }

    /** Returns whether the JDK's own methods take the monitor of an object without announcing it. */
    static boolean isLockedByJdk(Object monitor) {
        return monitor instanceof Vector
                || monitor instanceof Hashtable
                || monitor instanceof StringBuffer
                || (monitor instanceof Closeable
                        && Caller.isJdk(monitor.getClass().getModule()))
                || monitor instanceof Thread;
    }

    private static boolean isReport(StackFrame frame) {
        return frame.getDeclaringClass() == TaskSwitches.class
                && frame.getMethodName().equals("reach");
    }

    /** Returns the source location of the caller, or null if a switch there is not safe. */
    static @Nullable String location() {
        List<StackFrame> frames =
                WALKER.walk(all -> all.dropWhile(frame -> !isReport(frame)).toList());
        boolean inDiskOperation = false;
        boolean inApplication = false;
        boolean calledByStarling = false;
        for (StackFrame frame : frames) {
            String name = frame.getClassName();
            if (frame.getMethodName().equals("<clinit>")) {
                return null;
            } else if (name.startsWith("dev.starling.internal.simulator.disk.")) {
                // One operation of the disk may call another, but must remain atomic.
                if (inDiskOperation && !frame.getMethodName().equals("newByteChannel")) {
                    return null;
                }
                inDiskOperation = true;
            } else if (name.startsWith("dev.starling.") && !OwnPackages.contain(name)) {
                // Starling calls handlers without a monitor, but not always the callbacks of a call from the
                // application.
                calledByStarling |=
                        !name.startsWith("dev.starling.junit.") && !name.startsWith("dev.starling.internal.junit.");
            } else if (Caller.isJdk(frame.getDeclaringClass().getModule())) {
                if (!isSafe(name)
                        && !(name.startsWith("java.io.")
                                && frame.getMethodName().equals("<init>"))) {
                    return null;
                }
            } else if (calledByStarling || Caller.isInfrastructure(frame.getDeclaringClass())) {
                return null;
            } else {
                inApplication = true;
            }
        }
        return inApplication
                ? Caller.location(
                        frames.stream().map(StackFrame::toStackTraceElement).toArray(StackTraceElement[]::new))
                : null;
    }
}

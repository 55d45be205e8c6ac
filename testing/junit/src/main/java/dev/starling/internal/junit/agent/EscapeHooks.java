package dev.starling.internal.junit.agent;

import dev.starling.internal.junit.scope.Escape;
import dev.starling.internal.junit.threads.JdkLocks;
import dev.starling.internal.junit.threads.ThreadScope;
import java.io.File;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Reports the timers, threads, files, sockets and processes that a run uses outside the simulation. The calls themselves proceed. */
final class EscapeHooks {
    private static final String CONCURRENT = "java/util/concurrent/";

    private EscapeHooks() {}

    static List<Hook> all() {
        Hook.Action timer = call -> ThreadScope.current() == null ? call.report(Escape.TIMER) : null;
        Hook.Action thread = call -> startsRealThread(call.receiver()) ? call.report(Escape.THREAD) : null;
        Hook.Action file = call -> isSimulated(call) ? null : call.report(Escape.FILE);
        Hook.Action path = call -> isReal(call.argument(0)) ? call.report(Escape.FILE) : null;
        Hook.Action socket = call -> call.report(Escape.SOCKET);
        return Stream.of(
                        hooks(timer, "java/util/Timer", "schedule"),
                        hooks(timer, CONCURRENT + "ScheduledThreadPoolExecutor", "schedule"),
                        hooks(timer, CONCURRENT + "CompletableFuture$DelayedExecutor", "execute("),
                        hooks(timer, CONCURRENT + "DelayScheduler", "pend("),
                        hooks(thread, "java/lang/Thread", "start("),
                        hooks(thread, "java/lang/VirtualThread", "start("),
                        hooks(thread, CONCURRENT + "ThreadPoolExecutor", "execute("),
                        hooks(thread, CONCURRENT + "ScheduledThreadPoolExecutor", "execute(", "submit("),
                        hooks(thread, CONCURRENT + "ForkJoinPool", "poolSubmit("),
                        hooks(thread, CONCURRENT + "ForkJoinTask", "fork("),
                        hooks(file, "java/io/File", "create", "delete(", "exists(", "isDirectory(", "isFile("),
                        hooks(file, "java/io/File", "length(", "list", "mkdir(", "renameTo("),
                        hooks(file, "java/io/FileInputStream", "open("),
                        hooks(file, "java/io/FileOutputStream", "open("),
                        hooks(file, "java/io/RandomAccessFile", "open("),
                        hooks(path, "java/nio/file/Files", "provider(", "newDirectoryStream("),
                        hooks(path, "java/nio/channels/FileChannel", "open("),
                        hooks(path, "java/nio/channels/AsynchronousFileChannel", "open("),
                        List.of(Hook.withThreads(
                                "java/nio/channels/Selector", "open(", (threads, call) -> call.report(Escape.SOCKET))),
                        hooks(socket, "sun/nio/ch/Net", "socket(", "serverSocket("),
                        hooks(call -> call.report(Escape.PROCESS), "java/lang/ProcessBuilder", "start("))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Hook> hooks(Hook.Action action, String owner, String... methods) {
        return Arrays.stream(methods)
                .map(method -> Hook.inRuns(owner, method, action))
                .toList();
    }

    /** Any code that releases a lock may wake a virtual thread, and thereby use the JDK's pool of carrier threads. */
    private static boolean startsRealThread(Object receiver) {
        if (JdkLocks.schedulesVirtualThreads(receiver)) {
            return false;
        }
        ThreadScope threads = ThreadScope.includingInitializers();
        if (threads != null && receiver instanceof Thread thread) {
            // The thread of a static timer stays idle, because each node gets a copy of the timer.
            return !threads.tasks().contains(thread)
                    && !thread.getClass().getName().equals("java.util.TimerThread")
                    && !(thread.isVirtual() && ThreadScope.current() != null);
        }
        return ThreadScope.current() == null;
    }

    private static boolean isSimulated(Call call) {
        ThreadScope threads = ThreadScope.current();
        if (threads == null) {
            return false;
        }
        Object[] arguments = call.arguments();
        Object file = call.target() != null ? call.target() : arguments.length > 2 ? arguments[2] : null;
        return file instanceof File && FileNameHooks.resolve(threads, file) != null;
    }

    private static boolean isReal(Object argument) {
        return argument instanceof Path path && path.getFileSystem().equals(FileSystems.getDefault());
    }
}

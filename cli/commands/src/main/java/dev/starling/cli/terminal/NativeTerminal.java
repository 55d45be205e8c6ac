package dev.starling.cli.terminal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;

/** Asks the operating system about terminals. The JDK tells only whether stdin and stdout both are one. */
@SuppressWarnings("restricted") // Without --enable-native-access, the JVM prints a warning and allows the calls.
final class NativeTerminal {
    /** The constants for stdout and stderr are -11 and -12. */
    private static final int STD_INPUT_HANDLE = -10;

    private static final int ENABLE_PROCESSED_OUTPUT = 1;
    private static final int ENABLE_VIRTUAL_TERMINAL_PROCESSING = 4;

    private NativeTerminal() {}

    static boolean isatty(int descriptor) {
        try {
            return (int) function(
                                    Linker.nativeLinker().defaultLookup(),
                                    "isatty",
                                    FunctionDescriptor.of(JAVA_INT, JAVA_INT))
                            .invokeExact(descriptor)
                    == 1;
        } catch (Throwable noNativeAccess) {
            // The caller has ruled out pipes and files, and escaping too much is harmless.
            return true;
        }
    }

    /** Returns whether a standard stream is a console. If it is an output, this makes it interpret the escape sequences of colors and progress lines. */
    @SuppressWarnings("SystemConsoleNull") // Since Java 25 the console is null without a terminal.
    static boolean prepareWindowsConsole(int descriptor) {
        try (Arena arena = Arena.ofConfined()) {
            SymbolLookup kernel = SymbolLookup.libraryLookup("kernel32.dll", arena);
            MethodHandle getHandle = function(kernel, "GetStdHandle", FunctionDescriptor.of(ADDRESS, JAVA_INT));
            MethodHandle getMode =
                    function(kernel, "GetConsoleMode", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));
            MethodHandle setMode =
                    function(kernel, "SetConsoleMode", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
            MemorySegment handle = (MemorySegment) getHandle.invokeExact(STD_INPUT_HANDLE - descriptor);
            MemorySegment mode = arena.allocate(JAVA_INT);
            boolean console = (int) getMode.invokeExact(handle, mode) != 0;
            if (console && descriptor != 0) {
                int _ = (int) setMode.invokeExact(
                        handle, mode.get(JAVA_INT, 0) | ENABLE_PROCESSED_OUTPUT | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
            }
            return console;
        } catch (Throwable noNativeAccess) {
            return System.console() != null;
        }
    }

    private static MethodHandle function(SymbolLookup library, String name, FunctionDescriptor signature) {
        return Linker.nativeLinker().downcallHandle(library.findOrThrow(name), signature);
    }
}

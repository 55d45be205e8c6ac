package dev.starling.internal.junit.logging;

import dev.starling.internal.junit.scope.RunScope;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A standard stream that diverts what a logging framework writes during a run, and passes everything else on. SLF4J has no API for
 * observing its providers, but they all have the console in common.
 */
final class ConsoleTap extends PrintStream {
    private static final List<String> FRAMEWORKS =
            List.of("org.slf4j.", "ch.qos.logback.", "org.apache.logging.", "org.apache.log4j.");
    private static final boolean NEEDED = Stream.of("org/slf4j/Logger.class", "org/apache/logging/log4j/Logger.class")
            .anyMatch(name -> ConsoleTap.class.getClassLoader().getResource(name) != null);
    private static final Pattern COLOURS = Pattern.compile("\\e\\[[\\d;]*m");

    private ConsoleTap(PrintStream console) {
        super(new Splitter(console), true, console.charset());
    }

    static void install() {
        if (NEEDED && !(System.out instanceof ConsoleTap)) {
            System.setOut(new ConsoleTap(System.out));
        }
        if (NEEDED && !(System.err instanceof ConsoleTap)) {
            System.setErr(new ConsoleTap(System.err));
        }
    }

    static boolean isFramework(String className) {
        return FRAMEWORKS.stream().anyMatch(className::startsWith);
    }

    private static final class Splitter extends OutputStream {
        private final PrintStream console;

        Splitter(PrintStream console) {
            this.console = console;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        /** A framework writes each event, or each line of it, with one call. */
        @Override
        public void write(byte[] bytes, int offset, int length) {
            RunScope scope = RunScope.capturingLogs();
            if (scope == null || !isLogEvent()) {
                console.write(bytes, offset, length);
                return;
            }
            String text = COLOURS.matcher(new String(bytes, offset, length, console.charset()))
                    .replaceAll("")
                    .stripTrailing();
            if (!text.isEmpty()) {
                scope.log().applicationLine(scope.node(), text, /* problem= */ false);
            }
        }

        private static boolean isLogEvent() {
            return StackWalker.getInstance()
                    .walk(frames -> frames.map(StackFrame::getClassName).anyMatch(ConsoleTap::isFramework));
        }

        @Override
        public void flush() {
            console.flush();
        }
    }
}

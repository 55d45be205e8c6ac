package dev.starling.cli;

import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.NativeCurves;
import dev.starling.cli.frame.RealEnvironment;
import dev.starling.cli.frame.Shell;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The entry point of the {@code starling} program. */
public final class Starling {
    private Starling() {}

    /**
     * Runs one command and exits with its {@link ExitCode}. The options {@code --train} and {@code --man-pages FOLDER}
     * are for the build only.
     */
    public static void main(String[] args) throws IOException {
        // picocli would open every jar to look for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        // Durations have our own converters; picocli's would load the JDK's date and SQL classes.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        if (Boolean.getBoolean("starling.nativeCurves")) {
            NativeCurves.loadWhenBusy();
        }
        if (Boolean.getBoolean("starling.bulk")) {
            CipherWarmUp.begin();
        }
        RealEnvironment worlds =
                Boolean.getBoolean("starling.connects") ? RealEnvironment.withPreloading() : new RealEnvironment();
        Map<String, String> environment = System.getenv();
        if (args.length == 1 && args[0].equals("--train")) {
            Training.run(worlds);
            System.exit(ExitCode.DONE);
        }
        if (hasLostCharacters(args)) {
            System.err.println(
                    "starling: an argument has characters that this locale (" + System.getProperty("sun.jnu.encoding")
                            + ") cannot read. Set LC_ALL=C.UTF-8, or a locale that is installed.");
            System.exit(ExitCode.USAGE);
        }
        Shell shell = new Shell(
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                environment,
                Boolean.getBoolean("starling.terminal.out"),
                Boolean.getBoolean("starling.terminal.err"),
                worlds);
        if (args.length == 2 && args[0].equals("--man-pages")) {
            ManPages.write(Path.of(args[1]), shell);
            System.exit(ExitCode.DONE);
        }
        int code = new CommandDispatcher(shell).run(List.of(args));
        // --version starts no thread, so it can skip System.exit, which searches every jar for a logger.
        if (code != ExitCode.DONE || !List.of(args).equals(List.of("--version"))) {
            System.exit(code);
        }
    }

    /**
     * Detects undecodable arguments: if the locale is not installed, the JVM decodes as ASCII and substitutes U+FFFD.
     */
    private static boolean hasLostCharacters(String[] args) {
        return !"UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"))
                && Arrays.stream(args).anyMatch(argument -> argument.indexOf('\ufffd') >= 0);
    }
}

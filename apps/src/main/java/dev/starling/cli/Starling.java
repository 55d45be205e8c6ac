package dev.starling.cli;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.NativeCrypto;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.terminal.StandardDescriptor;
import dev.starling.cli.terminal.StandardStreams;
import dev.starling.cli.terminal.TextOnlyOutput;
import dev.starling.internal.core.crypto.DeferredBouncyCastle;
import dev.starling.internal.host.platform.Variables;
import dev.starling.node.service.ServiceLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The entry point of the {@code starling} program. */
public final class Starling {
    private Starling() {}

    /**
     * Runs one command and exits with its {@link ExitCode}. The options {@code --train} and {@code --man-pages FOLDER}
     * are for the build only.
     */
    public static void main(String[] args) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler(new OutOfMemoryExit());
        // picocli would open every jar to look for Groovy.
        System.setProperty("picocli.disable.closures", "true");
        // Durations have our own converters; picocli's would load the JDK's date and SQL classes.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        // Netty would search the interfaces for a part of its channel ids, and warn if there is only loopback.
        System.getProperties().putIfAbsent("io.netty.machineId", "00:00:00:00:00:01");
        // The library's warnings would otherwise have a second line with a date and a method's name.
        System.getProperties().putIfAbsent("java.util.logging.SimpleFormatter.format", "starling: %5$s%6$s%n");
        // The launcher's copy of BouncyCastle has no signature to verify.
        DeferredBouncyCastle.end();
        if (Boolean.getBoolean("starling.nativeCurves")) {
            NativeCrypto.loadCurvesWhenBusy();
        }
        if (Boolean.getBoolean("starling.nativeSha1")) {
            NativeCrypto.loadSha1WhenBusy();
        }
        if (Boolean.getBoolean("starling.bulk")) {
            CipherWarmUp.begin();
        }
        CommandEnvironment worlds = Boolean.getBoolean("starling.connects")
                ? CommandEnvironment.withPreloading()
                : new CommandEnvironment();
        Map<String, String> environment = Variables.ofProcess();
        Optional<String> undecodable = undecodableInput(args, environment);
        if (undecodable.isPresent()) {
            System.err.println("starling: " + undecodable.get() + " has characters that this locale ("
                    + System.getProperty("sun.jnu.encoding")
                    + ") cannot read. Set LC_ALL=C.UTF-8, or a locale that is installed.");
            System.exit(ExitCode.USAGE);
        }
        Shell shell = shell(environment, worlds);
        if (shell.errIsTerminal()) {
            // Loggers and stack traces use System.err.
            System.setErr(new PrintStream(shell.statusLine().wrapTerminal(System.err), true, System.err.charset()));
        }
        // The training follows the setup of the standard streams, so that their classes are cached too.
        if (args.length == 1 && args[0].equals("--train")) {
            Training.run();
            System.exit(ExitCode.DONE);
        }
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

    private static Shell shell(Map<String, String> environment, CommandEnvironment worlds) {
        String logFile = environment.getOrDefault(ServiceLog.VARIABLE, "");
        if (!logFile.isEmpty()) {
            ServiceLog log = new ServiceLog(Path.of(logFile));
            System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
            return new Shell(
                    InputStream.nullInputStream(),
                    log,
                    log,
                    environment,
                    /* outIsTerminal= */ false,
                    /* errIsTerminal= */ false,
                    worlds);
        }
        return new Shell(
                StandardDescriptor.IN.reading(StandardStreams.in()),
                Boolean.getBoolean("starling.textOutput") && !StandardDescriptor.OUT.isTerminal()
                        ? new TextOnlyOutput(StandardStreams.out())
                        : StandardDescriptor.OUT.writing(StandardStreams.out()),
                StandardDescriptor.ERR.writing(StandardStreams.err()),
                environment,
                StandardDescriptor.OUT.isTerminal(),
                StandardDescriptor.ERR.isTerminal(),
                worlds);
    }

    /**
     * Names an input that the JVM could not decode. If the locale is not installed, it decodes as ASCII and substitutes U+FFFD. The command
     * would then use another secret, or run without the profile and its restrictions.
     */
    private static Optional<String> undecodableInput(String[] args, Map<String, String> environment) {
        if ("UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"))) {
            return Optional.empty();
        }
        if (Arrays.stream(args).anyMatch(Starling::hasLostCharacters)) {
            return Optional.of("an argument");
        }
        return environment.entrySet().stream()
                .filter(variable -> hasLostCharacters(variable.getValue()))
                .map(Map.Entry::getKey)
                .filter(name -> name.matches("STARLING_.*|HOME|XDG_(CONFIG|DATA)_HOME"))
                .map(name -> "the variable " + name)
                .findFirst();
    }

    private static boolean hasLostCharacters(String text) {
        return text.indexOf('\ufffd') >= 0;
    }
}

package dev.starling.cli.frame;

import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** The options that every command has. */
@SuppressWarnings("UnusedVariable") // picocli reads help and version from the model, not from the fields.
public final class CommonOptions {
    private static final Set<String> NAMES = Set.of("--help", "--version", "--json", "--color", "--config");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            order = 100,
            description = "Show this help and exit.")
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            versionHelp = true,
            order = 101,
            description = "Show version, commit, JDK and protocol versions and exit.")
    private boolean version;

    @Option(
            names = "--json",
            order = 102,
            description =
                    "Print results on stdout as one JSON object per line, and a failure as {\"event\":\"failed\",\"error\"}.")
    public boolean json;

    @Option(
            names = "--color",
            paramLabel = "WHEN",
            order = 103,
            description = "Colour mode: always, never, or auto (on a terminal). Default: auto.")
    public ColorMode color = ColorMode.AUTO;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            order = 104,
            description = "Read option values from this TOML file; see 'starling config'.")
    public @Nullable Path config;

    CommonOptions() {}

    /** Returns whether an option is one of these. */
    static boolean has(OptionSpec option) {
        return NAMES.contains(option.longestName());
    }
}

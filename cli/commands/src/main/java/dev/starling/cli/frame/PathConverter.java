package dev.starling.cli.frame;

import dev.starling.internal.store.disk.HomeFolder;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses a path argument. An empty path, such as an unset variable, is rejected because it would mean the current
 * folder. A leading tilde is expanded, because shells do not expand it in {@code --state=~/x}.
 */
public final class PathConverter implements ITypeConverter<Path> {
    private final Shell shell;

    public PathConverter(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Path convert(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("\"\" is not a valid path: it is empty");
        }
        try {
            return HomeFolder.expand(text, shell.environment());
        } catch (InvalidPathException e) {
            throw new TypeConversionException("\"" + text + "\" is not a valid path: " + e.getReason());
        }
    }

    /**
     * Rejects {@code -} as the value of a path option, which would otherwise create a file of that name instead of
     * using a pipe.
     */
    public static void refuseDashes(CommandLine line, CommandLine.ParseResult given) {
        for (OptionSpec option : given.matchedOptions()) {
            if (option.getValue() instanceof Path path && path.toString().equals("-")) {
                throw new ParameterException(
                        line,
                        option.longestName()
                                + " takes a file, not \"-\"; to use a pipe, give /dev/stdin or /dev/stdout");
            }
        }
    }
}

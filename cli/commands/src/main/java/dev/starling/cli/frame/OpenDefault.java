package dev.starling.cli.frame;

import dev.starling.cli.profile.Configuration;
import dev.starling.node.profile.Setting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The check before a command uses a default that admits every peer. A full disk or a failed deployment leaves a truncated configuration
 * file, with which a restricted command would restart as an open one.
 */
public final class OpenDefault {
    private OpenDefault() {}

    /** Returns a warning for a command that falls back to the public mailbox server, if its file is blank. */
    public static Optional<String> checkPublicMailbox(CliCommand command) {
        Configuration configuration = command.configuration();
        return configuration
                .file()
                .filter(file -> configuration.blank() && Files.isRegularFile(file))
                .map(file -> file + " is empty and has no settings, so magic-wormhole's public server is used;"
                        + " to use your own, restore the file or run 'starling init SEED'");
    }

    /**
     * Refuses a blank file, which no command writes. A device such as {@code /dev/null} is empty on purpose.
     *
     * @param effect the effect of the default, as a clause that follows "which"
     * @return a warning if the file may have lost this command's settings
     */
    public static Optional<String> check(CliCommand command, String effect) {
        Configuration configuration = command.configuration();
        Path file = configuration.file().filter(Files::isRegularFile).orElse(null);
        if (file == null) {
            return Optional.empty();
        }
        if (configuration.blank()) {
            throw command.usage(file + " is empty and has no settings, which " + effect
                    + "; restore the file, or write a comment such as \"# open\" into it to confirm that");
        }
        List<String> keys = configuration.inFile().stream()
                .filter(setting -> setting.table().equals(List.of(command.commandName())))
                .map(Setting::key)
                .toList();
        boolean emptyTable = keys.equals(List.of(""));
        // The profile's file serves all commands, so it usually has no table for this one.
        boolean missingTable = keys.isEmpty()
                && (command.namedConfigurationFile().isPresent()
                        || configuration.inFile().isEmpty());
        return emptyTable || missingTable
                ? Optional.of(file + " has no settings in [" + command.commandName() + "], which " + effect
                        + "; restore the file if it is truncated")
                : Optional.empty();
    }
}

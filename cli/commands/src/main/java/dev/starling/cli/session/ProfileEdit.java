package dev.starling.cli.session;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.host.ControlClient;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlFile;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes the configuration file for a command, and lets a running {@code starling up} apply the change. */
public final class ProfileEdit {
    private static final String HEADER = "# Starling's configuration. 'starling config' shows the values in use.\n\n";

    private ProfileEdit() {}

    /**
     * Edits the file under a lock, and returns its path. If the edit throws, the file stays as it was.
     *
     * @param access the access of the file, unless it is stricter already
     */
    public static Path edit(CliCommand command, StagedFile.Access access, Consumer<TomlFile> edit) {
        UserFolders folders = UserFolders.required(command.shell().environment());
        Path file = fileOf(command);
        folders.create(folders.config());
        folders.whileLocked("config", () -> {
            TomlFile content = TomlFile.readOr(file, HEADER);
            edit.accept(content);
            content.writeEvenIfFull(access);
        });
        return file;
    }

    /** Edits the file like {@link #edit}, after the {@link LockoutGuard} has seen the result. The edit runs twice. */
    public static Path editAccess(
            CliCommand command, Console console, StagedFile.Access access, Consumer<TomlFile> edit) {
        // The lock must not be held while the user is asked.
        TomlFile trial = TomlFile.readOr(fileOf(command), HEADER);
        List<Setting> before = trial.settings();
        edit.accept(trial);
        LockoutGuard.checkSettings(command, console, before, trial.settings());
        try {
            return edit(command, access, edit);
        } catch (PeerException e) {
            throw accessContinues(e, "the earlier settings still apply, with all access that they grant");
        }
    }

    /** Adds the consequence and the remedy to the failure of a change that would have withdrawn access. */
    public static PeerException accessContinues(PeerException cause, String consequence) {
        return cause.code() != PeerException.Code.STORAGE
                ? cause
                : new PeerException(
                        cause.code(),
                        cause.getMessage() + "; " + consequence
                                + ". Repair that and run this command again; until then, end 'starling up' and 'starling expose' to cut the access",
                        cause);
    }

    private static Path fileOf(CliCommand command) {
        return command.namedConfigurationFile()
                .orElseGet(() ->
                        UserFolders.required(command.shell().environment()).configFile());
    }

    /** Stores a tunnel's table, and reports it. */
    public static void saveTunnel(CliCommand command, Console console, List<String> table, Consumer<TomlFile> edit) {
        Path file = editAccess(command, console, StagedFile.Access.DEFAULT, edit);
        boolean running = reloadUp(command, console);
        String name = String.join(".", table);
        console.result(
                () -> new SavedEvent(name, file.toString()),
                () -> TerminalText.inline("saved [" + name + "] in " + file));
        if (!running) {
            console.note("to run it, start 'starling up' or 'starling service install'");
        }
    }

    /** Blocks until {@code up} has applied the profile's files, and returns false if it does not run. */
    public static boolean reloadUp(CliCommand command, Console console) {
        Optional<ControlClient> up = RunningUp.client(command, console);
        try {
            up.ifPresent(ControlClient::reload);
        } catch (PeerException e) {
            console.note("'starling up' has not confirmed the change: " + e.getMessage());
        }
        return up.isPresent();
    }

    record SavedEvent(String name, String config) implements JsonEvent {}
}

package dev.starling.cli.identity;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.SshConfig;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling contacts ssh}. */
@Command(
        header = "Make ssh, scp and rsync reach your contacts by name.",
        description = {
            "Writes an SSH configuration into the profile, and prints the line that includes it. Your other commands keep it current."
                    + " The other machine must expose its SSH server under the name ssh.",
            "",
            "With --json one line {\"event\":\"ssh\",\"file\",\"include\",\"installed\"}."
        },
        footer = {"  starling contacts ssh --install", "  starling contacts ssh"})
final class SshCommand extends CliCommand {
    @Option(
            names = "--install",
            order = 1,
            description = "Add that line to the top of ~/.ssh/config, and after any aliases.")
    private boolean install;

    SshCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        UserFolders folders = UserFolders.required(shell().environment());
        SshConfig config = new SshConfig(folders);
        String line = config.includeLine();
        config.write(Contacts.read(folders), shell().environment());
        if (install) {
            config.install(shell().path("~/.ssh/config"));
        }
        console.result(
                () -> new SshEvent(config.path().toString(), line, install),
                () -> install ? "~/.ssh/config includes " + config.path() + ", so 'ssh NAME' reaches a contact" : line);
        if (!install) {
            console.note("put this line at the top of ~/.ssh/config, or add --install");
        }
        return ExitCode.DONE;
    }

    /** Passes new names on to SSH, which would otherwise look for them in the DNS until a host runs. */
    static void updateNames(CliCommand command, Console console) {
        UserFolders folders = UserFolders.required(command.shell().environment());
        try {
            new SshConfig(folders)
                    .update(Contacts.read(folders), command.shell().environment());
        } catch (PeerException e) {
            console.note(e.getMessage() + "; SSH keeps the earlier names until you run 'starling contacts ssh'");
        }
    }

    record SshEvent(String file, String include, boolean installed) implements JsonEvent {}
}

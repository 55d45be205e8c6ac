package dev.starling.cli.up;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.ResumeOptions;
import dev.starling.cli.session.TunnelHostOptions;
import dev.starling.cli.transfer.InboxOptions;
import dev.starling.cli.tunnel.DeclaredTunnels;
import dev.starling.node.chat.ChatService;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.UserFolders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code starling up}. */
@Command(
        header = "Stay online: run your tunnels, and keep your contacts connected.",
        description = {
            "Runs the [expose.NAME] and [forward.NAME] tables of the configuration file, and applies changes of that file"
                    + " and of the contacts within two seconds, or on SIGHUP. Your other commands use its connections, so"
                    + " they start quickly. 'starling service install' starts it at each login.",
            "",
            "Runs until Ctrl-C or SIGTERM. With --json the first line is {\"event\":\"listening\",\"peerId\",\"addrs\","
                    + "\"ticket\",\"services\"}; then the events of 'starling expose' and 'starling forward', and"
                    + " \"exposed\", \"removed\" and \"reloaded\"."
        },
        footer = {
            "  starling up",
            "  starling up --inbox ~/Inbox",
            "  starling up --map-ports",
            "  starling up --resume-timeout 8h"
        })
public final class UpCommand extends CliCommand {
    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final InboxOptions inbox = new InboxOptions();

    @Mixin
    private final ResumeOptions resume = new ResumeOptions();

    @Mixin
    private final TunnelHostOptions network = new TunnelHostOptions();

    @Mixin
    private final HostSettings settings = HostSettings.forBulk();

    public UpCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        inbox.check(this);
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        inbox.check(this);
        settings.check(this);
        UpSettings initial;
        try {
            initial = currentSettings();
        } catch (CommandFailed invalid) {
            // The exit code of a usage error keeps a service manager from starting the command again and again.
            throw usage(String.valueOf(invalid.getMessage()));
        }
        try (ProfileSession session = new ProfileSession(this, console, settings, network, RunningCommand.Rank.UP)) {
            session.process().ifPresentOrElse(UpCommand::requireNoOther, () -> checkOtherIdentity(console));
            try (UpRun run = new UpRun(this, console, session, settings, initial)) {
                // Further services start here, so that they have their names before other commands can ask for them.
                inbox.serve(this, console, session);
                session.process().ifPresent(_ -> serveChats(session));
                run.serve(() -> ((UpCommand) reread()).currentSettings(), drain);
                return ExitCode.DONE;
            }
        }
    }

    /** The service ends with the session. */
    private void serveChats(ProfileSession session) {
        ChatService.start(
                session.world(),
                UserFolders.required(shell().environment()).data(),
                session,
                session.peerId(),
                session::contacts,
                session.log()::note);
    }

    private UpSettings currentSettings() {
        return new UpSettings(
                DeclaredTunnels.exposes(configuration()),
                DeclaredTunnels.forwards(configuration()),
                resume.timeout(),
                configuration());
    }

    private static void requireNoOther(ProfileProcess process) {
        if (!process.claimUp()) {
            String other = process.others().stream()
                    .filter(one -> one.rank() == RunningCommand.Rank.UP)
                    .map(RunningCommand::command)
                    .findFirst()
                    .orElse("'starling up'");
            throw new CommandFailed(
                    other + " already runs for this profile, and applies changes of its files by itself;"
                            + " 'starling status' shows it");
        }
    }

    private void checkOtherIdentity(Console console) {
        if (!settings.hasKey() && settings.state() == null) {
            throw usage("this user has no identity yet; create one with 'starling init'");
        }
        console.note(
                "with --key or --state, this host does not have the profile's identity, so your other commands do not"
                        + " use it");
    }
}

package dev.starling.cli.up;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.tunnel.TunnelTables;
import dev.starling.internal.host.platform.Platform;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.service.ManagerCalls;
import dev.starling.node.service.ServiceDefinition;
import dev.starling.node.service.ServiceInstaller;
import dev.starling.node.service.ServiceProcess;
import dev.starling.node.service.UserService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling service}. */
@Command(
        header = "Start 'starling up' at each login, or stop doing so.",
        synopsisSubcommandLabel = "ACTION",
        description =
                "Sets up a user service, which needs no root: a systemd unit on Linux, a launchd agent on macOS, or a"
                        + " scheduled task on Windows. Put options for the service into the [up] table of the configuration file.",
        footer = {"  starling service install", "  starling service uninstall"})
public final class ServiceCommand extends ActionsCommand {

    /** @param up returns {@code up} with the settings that it would have with the given options */
    public ServiceCommand(Shell shell, Function<List<String>, UpCommand> up) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("install", own -> new Install(own, up)),
                        new Commands.Entry("uninstall", Uninstall::new))),
                "missing action: specify install or uninstall");
    }

    /** The options of both actions. */
    static final class ManagerOptions {
        @Option(
                names = "--manager",
                paramLabel = "NAME",
                order = 3,
                description = "The service manager: systemd, launchd or windows. Default: that of this system.")
        private Platform.ServiceManager manager = Platform.current().serviceManager();

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = Durations.class,
                order = 4,
                description = "How long to wait for the service to start or stop. Default: 90s.")
        private Duration timeout = Duration.ofSeconds(90);
    }

    /** {@code starling service install}. */
    @Command(
            header = "Write the service's file, and start the service.",
            description = "Succeeds when the service responds on its control socket."
                    + " Running it again replaces the file and restarts the service. With --json one line"
                    + " {\"event\":\"installed\",\"manager\",\"file\",\"started\"}.",
            footer = {"  starling service install", "  starling service install --print --manager launchd"})
    static final class Install extends CliCommand {
        @Option(names = "--print", order = 1, description = "Print the file, and change nothing.")
        private boolean print;

        @Option(names = "--no-start", order = 2, description = "Write the file, but do not call the service manager.")
        private boolean noStart;

        @Mixin
        private final ManagerOptions options = new ManagerOptions();

        private final Function<List<String>, UpCommand> up;

        Install(Shell shell, Function<List<String>, UpCommand> up) {
            super(shell);
            this.up = up;
        }

        @Override
        public int run(Console console) {
            ServiceEnvironment environment = ServiceEnvironment.of(shell());
            environment
                    .omitted()
                    .forEach(name -> console.note("the service does not get the variable " + name
                            + ", because it has a password; if it is needed, set it in the service manager"));
            UserService service = UserService.of(options.manager, shell().environment());
            String content = service.content(new ServiceDefinition(
                    this::launcher, arguments(), environment.variables(), ServiceProcess.log(shell().environment())));
            if (print) {
                console.result(
                        () -> new ServiceEvent(options.manager.toString(), content),
                        () -> TerminalText.block(content.stripTrailing()));
                return ExitCode.DONE;
            }
            if (!UserFolders.required(shell().environment()).hasIdentity()) {
                throw new CommandFailed("this user has no identity yet; create one with 'starling init'");
            }
            if (!noStart) {
                // The user may be logged in through the running service, which must not give way to one that cannot
                // start.
                up.apply(arguments().stream().skip(1).toList()).requireIdentity();
            }
            // An invalid table would otherwise be reported only in the service's log.
            TunnelTables.of(configuration())
                    .mistakes()
                    .forEach(mistake ->
                            console.note("the service starts only the valid parts of the configuration: " + mistake));
            ServiceInstaller installer = new ServiceInstaller(service, options.timeout, console::note);
            installer.write(content);
            if (!noStart) {
                installer.start();
            }
            console.result(
                    () -> new InstalledEvent(
                            options.manager.toString(), service.file().toString(), !noStart),
                    () -> TerminalText.inline("wrote " + service.file())
                            + (noStart ? "" : "\n'starling up' runs now, and starts at each login"));
            console.note("its log is in " + service.describeLog());
            if (options.manager == Platform.ServiceManager.SYSTEMD) {
                console.note("to keep it running while you are logged out, run 'loginctl enable-linger'");
            }
            Platform.current().localNetworkAdvice().ifPresent(console::note);
            return ExitCode.DONE;
        }

        private List<String> arguments() {
            List<String> words = new ArrayList<>(List.of("up"));
            namedConfigurationFile()
                    .ifPresent(file -> words.addAll(
                            List.of("--config", file.toAbsolutePath().toString())));
            return words;
        }

        private Path launcher() {
            String named = shell().variable("STARLING_LAUNCHER");
            return named.isEmpty()
                    ? ManagerCalls.onPath(shell().environment(), "starling")
                            .orElseThrow(
                                    () -> new CommandFailed(
                                            "the program 'starling' is not on the PATH, so the service could not start it; add its folder"))
                    : Path.of(named).toAbsolutePath();
        }
    }

    /** {@code starling service uninstall}. */
    @Command(
            header = "Stop the service, and remove its file.",
            description =
                    "Succeeds when the service has ended. The profile stays. With --json one line {\"event\":\"uninstalled\",\"file\",\"existed\"}.",
            footer = "  starling service uninstall")
    static final class Uninstall extends CliCommand {
        @Mixin
        private final ManagerOptions options = new ManagerOptions();

        Uninstall(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            UserService service = UserService.of(options.manager, shell().environment());
            boolean existed = new ServiceInstaller(service, options.timeout, console::note).remove();
            console.result(
                    () -> new UninstalledEvent(service.file().toString(), existed),
                    () -> TerminalText.inline((existed ? "removed " : "there is no service at ") + service.file()));
            return ExitCode.DONE;
        }
    }

    record ServiceEvent(String manager, String content) implements JsonEvent {}

    record InstalledEvent(String manager, String file, boolean started) implements JsonEvent {}

    record UninstalledEvent(String file, boolean existed) implements JsonEvent {}
}

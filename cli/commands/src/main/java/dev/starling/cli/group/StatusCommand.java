package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.VisibleEscapes;
import dev.starling.cli.profile.Strictness;
import dev.starling.cli.status.HostText;
import dev.starling.cli.status.LineWrap;
import dev.starling.cli.status.StatusSurvey;
import dev.starling.cli.tunnel.TunnelTables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code starling status}. */
@Command(
        header = "Show your contacts, tunnels, hosts and seeds on this machine.",
        description = {
            "Shows one line for each contact, tunnel and problem, the unconfirmed removals, unread messages and new files, and then the addresses and connections of each 'up', 'expose',"
                    + " 'host' and 'seed' that you run. Exits with 1 if none is running or one does not respond.",
            "",
            "With --json one line each: {\"event\":\"status\",\"command\",\"pid\",\"uptimeS\",\"peerId\",\"libp2pPeerId\",\"addrs\",\"reached\","
                    + "\"nat\",\"natType\",\"links\",\"connections\":[{\"peerId\",\"address\",\"direction\",\"path\",\"method\","
                    + "\"streams\",\"reason\",\"quic\"}],\"counters\",\"spaces\"}. Then {\"event\":\"contact\",\"name\",\"path\":\"direct|relayed|none\",…} and"
                    + " {\"event\":\"tunnel\",\"name\",\"role\",…}, and the events \"problem\", \"removal\", \"inbox\", \"file\" and \"messages\"."
        },
        footer = {"  starling status", "  starling status --json", "  starling status --state /var/lib/starling"})
public final class StatusCommand extends CliCommand {
    @Option(
            names = "--state",
            paramLabel = "DIR",
            order = 1,
            description =
                    "Show the status of the host or seed that was started with this --state folder, such as a system service that runs as another user.")
    private @Nullable Path state;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            order = 2,
            converter = Durations.class,
            description = "How long to wait for each process to answer, e.g. 500ms or 10s. Default: 5s.")
    private Duration timeout = Duration.ofSeconds(5);

    public StatusCommand(Shell shell) {
        super(shell);
    }

    @Override
    public Strictness strictness() {
        return Strictness.IDENTITY_ONLY;
    }

    @Override
    public int run(Console console) {
        StatusSurvey survey = StatusSurvey.take(shell(), state, timeout);
        TunnelTables.of(configuration()).mistakes().forEach(survey.notices()::addProblem);
        List<String> overview = new ArrayList<>(
                console.json() ? survey.overview().json() : survey.overview().text(console.paint()));
        if (console.json()) {
            overview.addAll(survey.notices().json());
        } else {
            overview.addAll(0, survey.notices().text());
        }
        // Programs written before these events existed expect a host in the first line.
        if (!console.json() && !overview.isEmpty()) {
            console.out()
                    .lineNow(LineWrap.fit(String.join("\n", overview), shell())
                            + (survey.hosts().isEmpty() ? "" : "\n"));
        }
        // The addresses and connections of one host would scroll the overview off the screen.
        boolean brief = shell().outIsTerminal() && !overview.isEmpty();
        for (JsonNode host : survey.hosts()) {
            console.out()
                    .lineNow(
                            console.json()
                                    ? VisibleEscapes.in(host.toString())
                                    : LineWrap.fit(HostText.of(host, console.paint(), brief), shell()));
        }
        if (console.json()) {
            overview.forEach(console.out()::lineNow);
        }
        if (!survey.problems().isEmpty()) {
            throw new CommandFailed(String.join("; ", survey.problems()));
        }
        if (survey.hosts().isEmpty() && !survey.overview().hasTunnels()) {
            throw new CommandFailed(
                    state == null
                            ? "no host or seed of yours runs on this machine; start one with 'starling up' or 'starling host', or name the state"
                                    + " folder of a service with --state"
                            : "no host or seed is running with the state folder \"" + state
                                    + "\"; check the path, or start one");
        }
        return ExitCode.DONE;
    }
}

package dev.starling.cli.status;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.ProfileStatusFields;
import dev.starling.node.host.ControlClient;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The responses of the user's processes, from the profile's control sockets and from the status sockets.
 *
 * @param hosts the events {@code status}
 * @param problems one sentence for each process that did not respond
 */
public record StatusSurvey(List<JsonNode> hosts, Overview overview, Notices notices, List<String> problems) {
    /** @param state the state folder of the only process to ask, or null for all */
    public static StatusSurvey take(Shell shell, @Nullable Path state, Duration timeout) {
        List<CompletableFuture<CommandEnvironment.Statuses>> pending = new ArrayList<>();
        if (state == null) {
            UserFolders.of(shell.environment()).ifPresent(folders -> pending.addAll(askProfile(folders, timeout)));
        }
        CommandEnvironment.Statuses others = shell.worlds().running(shell.environment(), state, timeout);
        List<String> answers = new ArrayList<>();
        List<String> problems = new ArrayList<>(others.problems());
        for (CompletableFuture<CommandEnvironment.Statuses> one : pending) {
            answers.addAll(one.join().answers());
            one.join().problems().stream()
                    .filter(problem -> !isReported(problem, others.problems()))
                    .forEach(problems::add);
        }
        answers.addAll(others.answers());
        StatusSurvey survey = merge(answers, problems);
        if (state == null) {
            UserFolders.of(shell.environment()).ifPresent(survey.notices()::addProfile);
        }
        return survey;
    }

    /** A process may be silent on both kinds of sockets. */
    private static boolean isReported(String problem, List<String> reported) {
        String process = problem.replaceFirst("^.*?\\((process [0-9]+)\\).*$", "$1 ");
        return reported.stream().anyMatch(other -> other.startsWith(process));
    }

    private static List<CompletableFuture<CommandEnvironment.Statuses>> askProfile(
            UserFolders folders, Duration timeout) {
        try (ProfileProcess self =
                new ProfileProcess(folders, "starling status", RunningCommand.Rank.CLIENT, List.of(), warning -> {})) {
            return self.others().stream()
                    .flatMap(other -> self.clientOf(other).stream())
                    .map(client -> {
                        CompletableFuture<CommandEnvironment.Statuses> result = new CompletableFuture<>();
                        Thread.startVirtualThread(() -> result.complete(ask(client, timeout)));
                        return result;
                    })
                    .toList();
        }
    }

    private static CommandEnvironment.Statuses ask(ControlClient client, Duration timeout) {
        try {
            return new CommandEnvironment.Statuses(client.status(timeout), List.of());
        } catch (PeerException e) {
            return new CommandEnvironment.Statuses(
                    List.of(),
                    e.code() == PeerException.Code.CLOSED ? List.of() : List.of(String.valueOf(e.getMessage())));
        }
    }

    private static StatusSurvey merge(List<String> answers, List<String> problems) {
        JsonMapper json = new JsonMapper();
        Map<String, JsonNode> hosts = new LinkedHashMap<>();
        Overview overview = new Overview();
        Notices notices = new Notices();
        for (String answer : answers) {
            ObjectNode line = (ObjectNode) json.readTree(answer);
            boolean repeated = !line.path("event").asString("").equals(ProfileStatusFields.ACTIVITY)
                    && hosts.putIfAbsent(
                                    line.path("pid") + " " + line.path("peerId")
                                            + line.path("addrs").path(0),
                                    line)
                            != null;
            if (!repeated) {
                overview.add(line.path(ProfileStatusFields.CONTACTS), line.path(ProfileStatusFields.TUNNELS));
                notices.add(line);
                line.remove(List.of(
                        ProfileStatusFields.PROBLEMS,
                        ProfileStatusFields.INBOX,
                        ProfileStatusFields.CONTACTS,
                        ProfileStatusFields.TUNNELS));
            }
        }
        return new StatusSurvey(List.copyOf(hosts.values()), overview, notices, problems);
    }
}

package dev.starling.cli.status;

import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.ProfileStatusFields;
import dev.starling.node.host.RunningPeers;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The responses of the user's processes.
 *
 * @param hosts the events {@code status}
 * @param problems one sentence for each process that did not respond
 */
public record StatusSurvey(List<JsonNode> hosts, Overview overview, Notices notices, List<String> problems) {
    private static final List<String> PROFILE_FIELDS = List.of(
            ProfileStatusFields.PROBLEMS,
            ProfileStatusFields.INBOX,
            ProfileStatusFields.CONTACTS,
            ProfileStatusFields.TUNNELS);

    /** @param state the state folder of the only process to ask, or null for all */
    public static StatusSurvey take(Shell shell, @Nullable Path state, Duration timeout) {
        JsonMapper json = new JsonMapper();
        StatusSurvey survey = new StatusSurvey(new ArrayList<>(), new Overview(), new Notices(), new ArrayList<>());
        for (RunningPeers.Response response : RunningPeers.query(shell.environment(), state, timeout)) {
            response.problem().ifPresent(survey.problems::add);
            response.lines().forEach(line -> survey.add((ObjectNode) json.readTree(line), response.otherProfile()));
        }
        if (state == null) {
            UserFolders.of(shell.environment()).ifPresent(survey.notices::addProfile);
        }
        return survey;
    }

    private void add(ObjectNode event, boolean otherProfile) {
        if (!otherProfile) {
            overview.add(event.path(ProfileStatusFields.CONTACTS), event.path(ProfileStatusFields.TUNNELS));
            notices.add(event);
        }
        if (!event.path("event").asString("").equals(ProfileStatusFields.ACTIVITY)) {
            hosts.add(event.remove(PROFILE_FIELDS));
        }
    }
}

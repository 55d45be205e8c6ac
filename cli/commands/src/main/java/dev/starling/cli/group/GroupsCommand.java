package dev.starling.cli.group;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.node.profile.GroupSecrets;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling groups}. */
@Command(
        header = "List or delete the stored secrets of groups.",
        description = {
            "'publish' and 'subscribe' store the generated secret of each group in your profile. To replace one, delete it on"
                    + " every member, and send those who stay the invitation that the next 'subscribe' prints.",
            "",
            "With --json {\"event\":\"group\",\"group\",\"id\",\"folder\"} for each group, or {\"event\":\"deleted\",\"group\"}."
        },
        footer = {"  starling groups", "  starling groups --delete birds"})
public final class GroupsCommand extends CliCommand {
    @OptionTraits({})
    @Option(
            names = "--delete",
            paramLabel = "NAME",
            order = 1,
            description = "Delete the secret of this name. Its next use starts a new group, or takes an invitation.")
    private @Nullable String delete;

    @OptionTraits({})
    @Option(
            names = "--id",
            paramLabel = "ID",
            order = 2,
            description = "Which group to delete if several have that name. The list shows the id after the name.")
    private @Nullable String id;

    @OptionTraits({})
    @Option(
            names = "--state",
            paramLabel = "DIR",
            order = 3,
            description = "Use the secrets in this state folder. Deleting one also deletes its copy in your profile.")
    private @Nullable Path state;

    public GroupsCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if (delete != null && delete.isEmpty()) {
            throw usage("--delete needs the name of a group; 'starling groups' lists them");
        }
        if (id != null && (delete == null || id.isEmpty())) {
            throw usage("--id needs the id of a group, and --delete with its name; 'starling groups' lists both");
        }
    }

    @Override
    public int run(Console console) {
        checkValues();
        UserFolders place = state == null ? UserFolders.required(shell().environment()) : new UserFolders(state, state);
        List<NameFolder> groups = NameFolder.list(place, NameFolder.Kind.GROUP);
        if (delete != null) {
            delete(delete, groups, console);
        } else if (groups.isEmpty()) {
            console.note("no group is stored; 'starling subscribe --cluster NAME' starts one");
        } else {
            groups.forEach(group -> print(group, console));
        }
        return ExitCode.DONE;
    }

    private void delete(String name, List<NameFolder> groups, Console console) {
        NameFolder group = groups.stream()
                .filter(one -> one.isNamed(name))
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailed("no group named \"" + name + "\" is stored; 'starling groups' lists them"));
        List<Path> files = group.secretFiles().stream()
                .filter(file -> id == null || group.idOf(file).equals(id))
                .toList();
        if (id != null && files.isEmpty()) {
            throw new CommandFailed(
                    "no group named \"" + name + "\" has the id " + id + "; 'starling groups' lists them");
        }
        if (id == null && files.size() > 1) {
            throw new CommandFailed("there are " + files.size()
                    + " groups of this name, so none was deleted; add --id with one of "
                    + String.join(", ", files.stream().map(group::idOf).toList())
                    + ", of which the first is the oldest");
        }
        Optional<Path> file = files.stream().findFirst();
        Optional<UserFolders> profile = state == null ? Optional.empty() : UserFolders.of(shell().environment());
        profile.ifPresentOrElse(
                folders -> GroupSecrets.deleteWithCopy(group, file, folders.owned()),
                () -> GroupSecrets.delete(group, file));
        console.result(() -> new DeletedEvent(name), () -> "deleted " + TerminalText.inline(name));
    }

    /** Prints the groups of a name, oldest first. One whose secret is lost has no id. */
    private static void print(NameFolder group, Console console) {
        List<String> ids = group.secretFiles().stream().map(group::idOf).toList();
        for (String id : ids.isEmpty() ? List.of("") : ids) {
            console.result(
                    () -> new GroupEvent(group.name(), id, group.path().toString()),
                    () -> TerminalText.inline(group.name() + "  " + (id.isEmpty() ? "-" : id) + "  " + group.path()));
        }
    }

    record DeletedEvent(String group) implements JsonEvent {}

    record GroupEvent(String group, String id, String folder) implements JsonEvent {}
}

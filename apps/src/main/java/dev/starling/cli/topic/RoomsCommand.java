package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.display.SizeText;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.RoomCopies;
import dev.starling.node.profile.UserFolders;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling rooms}. */
@Command(
        header = "List or delete the rooms that this machine stores.",
        description = {
            "'chat' and 'cursors' store each room in your profile, with its generated secret. Deleting a room removes both from"
                    + " this machine; other members keep their copies. A folder of --state has its own copy of both, which stays.",
            "",
            "With --json {\"event\":\"room\",\"room\",\"bytes\",\"folder\"} for each room, or {\"event\":\"deleted\",\"room\"}."
        },
        footer = {"  starling rooms", "  starling rooms --delete kitchen"})
public final class RoomsCommand extends CliCommand {
    @OptionTraits({})
    @Option(
            names = "--delete",
            paramLabel = "ROOM",
            order = 1,
            description = "Delete this room's content and secret. The next use of its name starts a new room.")
    private @Nullable String delete;

    public RoomsCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if (delete != null && delete.isEmpty()) {
            throw usage("--delete needs the name of a room; 'starling rooms' lists them");
        }
    }

    @Override
    public int run(Console console) {
        checkValues();
        List<NameFolder> rooms = NameFolder.list(UserFolders.required(shell().environment()), NameFolder.Kind.ROOM);
        if (delete != null) {
            delete(delete, rooms, console);
        } else if (rooms.isEmpty()) {
            console.note("no room is stored; 'starling chat ROOM' starts one");
        } else {
            rooms.forEach(room -> print(room, console));
        }
        return ExitCode.DONE;
    }

    private static void delete(String name, List<NameFolder> rooms, Console console) {
        RoomCopies.delete(rooms.stream()
                .filter(room -> room.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new CommandFailed("no room named \"" + name + "\" is stored; 'starling rooms' lists them")));
        console.result(
                () -> JsonLine.event("deleted").with("room", name), () -> "deleted " + TerminalText.inline(name));
    }

    private static void print(NameFolder room, Console console) {
        long bytes = RoomCopies.bytes(room);
        console.result(
                () -> JsonLine.event("room")
                        .with("room", room.name())
                        .with("bytes", bytes)
                        .with("folder", room.path().toString()),
                () -> TerminalText.inline(room.name() + "  " + SizeText.of((double) bytes) + "  " + room.path()));
    }
}

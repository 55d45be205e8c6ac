package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.internal.core.text.SizeText;
import dev.starling.node.profile.StoredRoom;
import dev.starling.node.profile.UserFolders;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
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
            "With --json {\"event\":\"room\",\"room\",\"id\",\"access\",\"used\",\"bytes\",\"folder\"} for each room, or"
                    + " {\"event\":\"deleted\",\"room\",\"id\"}."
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

    @OptionTraits({})
    @Option(
            names = "--id",
            paramLabel = "ID",
            order = 2,
            description = "Which room to delete if several have that name. The list shows the id after the name.")
    private @Nullable String id;

    public RoomsCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if (delete != null && delete.isEmpty()) {
            throw usage("--delete needs the name of a room; 'starling rooms' lists them");
        }
        if (id != null && (delete == null || id.isEmpty())) {
            throw usage("--id needs the id of a room, and --delete with its name; 'starling rooms' lists both");
        }
    }

    @Override
    public int run(Console console) {
        checkValues();
        List<StoredRoom> rooms = StoredRoom.list(UserFolders.required(shell().environment()));
        if (delete != null) {
            delete(delete, rooms, console);
        } else if (rooms.isEmpty()) {
            console.note("no room is stored; 'starling chat ROOM' starts one");
        } else {
            rooms.forEach(room -> print(room, console));
        }
        return ExitCode.DONE;
    }

    private void delete(String name, List<StoredRoom> rooms, Console console) {
        List<StoredRoom> named = rooms.stream()
                .filter(room -> room.isNamed(name) && (id == null || room.id().equals(id)))
                .toList();
        if (named.isEmpty()) {
            throw new CommandFailed("no room named \"" + name + "\"" + (id == null ? "" : " with the id " + id)
                    + " is stored; 'starling rooms' lists them");
        }
        if (named.size() > 1) {
            throw new CommandFailed(named.size() + " rooms are named \"" + name
                    + "\", so none was deleted; add --id with one of "
                    + String.join(", ", named.stream().map(StoredRoom::id).toList())
                    + ", which 'starling rooms' describes");
        }
        StoredRoom room = named.getFirst();
        room.delete();
        console.result(() -> new DeletedEvent(name, room.id()), () -> "deleted " + TerminalText.inline(name));
    }

    private static void print(StoredRoom room, Console console) {
        long bytes = room.bytes();
        String access = room.access().name().toLowerCase(Locale.ROOT);
        String used = room.lastUsed().truncatedTo(ChronoUnit.SECONDS).toString();
        console.result(
                () -> new RoomEvent(
                        room.name(),
                        room.id(),
                        access,
                        used,
                        bytes,
                        room.folder().toString()),
                () -> TerminalText.inline(String.join(
                        "  ",
                        room.name(),
                        room.id(),
                        access,
                        used,
                        SizeText.of((double) bytes),
                        room.folder().toString())));
    }

    record DeletedEvent(String room, String id) implements JsonEvent {}

    record RoomEvent(String room, String id, String access, String used, long bytes, String folder)
            implements JsonEvent {}
}

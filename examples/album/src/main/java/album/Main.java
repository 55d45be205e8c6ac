package album;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.World;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** One device's album in a terminal. README.md explains the commands. */
public final class Main {
    private static int exitCode;

    public static void main(String[] arguments) {
        if (arguments.length != 2 && !(arguments.length == 4 && arguments[2].matches("create|join"))) {
            System.err.println("usage: album FOLDER SEED [create YOUR_NAME | join CODE]");
            System.exit(2);
        }
        try (StateFolder folder = StateFolder.open(Path.of(arguments[0])); World world = RealWorld.open()) {
            Spaces spaces = Spaces.on(world.peer(folder.identity(), options -> options.store(folder.store()).bootstrap(arguments[1])));
            Space space = switch (arguments.length == 2 ? "open" : arguments[2]) {
                case "join" -> spaces.join(arguments[3], Duration.ofMinutes(2));
                case "create" -> spaces.list().isEmpty() ? spaces.create("Album", arguments[3]) : spaces.list().getFirst();
                default -> spaces.list().stream().findFirst().orElseThrow(() -> new IllegalStateException("create or join an album first"));
            };
            Album album = Album.open(space, world.random());
            for (String line = IO.readln("> "); line != null; line = IO.readln("> ")) {
                try {
                    // The padding makes a missing argument empty.
                    run(album, space, (line.strip() + "  ").split(" ", 3));
                } catch (IOException | RuntimeException e) {
                    fail(e);
                }
            }
        } catch (RuntimeException e) {
            fail(e);
        }
        System.exit(exitCode);
    }

    private static void run(Album album, Space space, String[] words) throws IOException {
        String rest = words[2].strip();
        switch (words[0]) {
            case "list" -> album.photos().forEach(photo -> show(photo.id() + "  " + String.join(" | ", photo.lines())));
            case "post" -> show(album.post(Path.of((words[1] + " " + rest).strip())));
            case "caption" -> album.extendCaption(words[1], rest);
            case "comment" -> album.comment(words[1], rest);
            case "save" -> album.file(words[1]).saveTo(Path.of(rest));
            case "delete" -> album.delete(words[1]);
            case "gallery" -> show(new Gallery(album).serve(words[1]));
            case "members" -> space.members().forEach(member -> show(member.name() + "  " + member.role() + "  " + member.devices()));
            case "invite" -> show(space.invite(rest, Role.valueOf(words[1])).code());
            case "add-device" -> show(space.inviteOwnDevice().code());
            case "add-keeper" -> space.addKeeper("Box", Multiaddr.parse(words[1]));
            case "remove-device" -> space.remove(PeerId.parse(words[1]));
            case "remove-person" -> space.remove(space.memberOf(PeerId.parse(words[1])).orElseThrow());
            case "status" -> {
                Receipt receipt = space.receipt();
                receipt.await(progress -> progress.saved() && progress.kept(), Duration.ofSeconds(3));
                show("saved: " + receipt.progress().saved() + ", kept: " + receipt.progress().kept() + ", on other devices: "
                        + receipt.progress().devices().size() + ", online: " + album.online());
            }
            default -> throw new IllegalArgumentException("there is no command '" + words[0] + "'; see README.md");
        }
    }

    /** Replaces control characters, with which another member's text could command the terminal. */
    private static void show(String line) {
        System.out.println(line.replaceAll("\\p{Cc}", " "));
    }

    private static void fail(Exception e) {
        System.err.println("failed: " + e.getMessage());
        exitCode = 1;
    }
}

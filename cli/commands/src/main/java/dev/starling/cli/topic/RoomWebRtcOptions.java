package dev.starling.cli.topic;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.WebRtcSupport;
import dev.starling.cli.terminal.QrCodeRenderer;
import dev.starling.internal.core.json.JsonValues;
import dev.starling.internal.documents.web.ExportedRoomPage;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.OutputFile;
import dev.starling.node.rooms.browser.InvitedBrowsers;
import dev.starling.node.rooms.browser.WebRtcRoom;
import dev.starling.node.rooms.browser.YWebRtcMember;
import dev.starling.peer.Peer;
import dev.starling.webrtc.WebRtc;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code cursors} serves its room by WebRTC. */
final class RoomWebRtcOptions {
    @Option(
            names = "--export",
            paramLabel = "DIR",
            order = 7,
            description = "Write the page as static files for any https site, and exit.")
    private @Nullable Path export;

    @Option(
            names = "--static-url",
            paramLabel = "URL",
            order = 7,
            description =
                    "URL of the exported page. Prints a link that joins from anywhere, through a --bootstrap seed.")
    private @Nullable String staticUrl;

    @Option(
            names = "--y-webrtc",
            paramLabel = "URL",
            arity = "0..1",
            order = 7,
            description = "Also join the y-webrtc room ROOM at this signalling server, or at this peer's own.")
    private @Nullable String signalling;

    private volatile Optional<InvitedBrowsers.Seed> seed = Optional.empty();

    RoomWebRtcOptions() {}

    void check(CliCommand command, boolean hasBootstrap) {
        if (staticUrl != null && !isUrl(staticUrl, "https://[^#]+|http://(localhost|127\\.0\\.0\\.1)([:/][^#]*)?")) {
            throw command.usage("--static-url must be an https URL without a fragment, such as"
                    + " https://example.org/room/, not \"" + staticUrl + "\"");
        }
        if (staticUrl != null && !hasBootstrap) {
            throw command.usage("--static-url needs --bootstrap with the address of a 'starling seed --all'");
        }
        if (signalling != null && !signalling.isEmpty() && !isUrl(signalling, "wss?://.+")) {
            throw command.usage("--y-webrtc takes a ws:// or wss:// URL, not \"" + signalling
                    + "\"; if that is the room, put the room's name before the option");
        }
    }

    private static boolean isUrl(String text, String pattern) {
        try {
            return text.matches(pattern) && new URI(text).getHost() != null;
        } catch (URISyntaxException invalid) {
            return false;
        }
    }

    /** Writes the static files if that was requested, and returns whether it was. */
    boolean export(Console console) {
        Path folder = export;
        if (folder == null) {
            return false;
        }
        Map<String, byte[]> files = ExportedRoomPage.files();
        try {
            Files.createDirectories(folder);
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                Path target = folder.resolve(file.getKey());
                if (Files.exists(target) && !Files.exists(folder.resolve("link.js"))) {
                    throw new CommandFailed(
                            target + " exists and is not part of an earlier export; choose an empty folder");
                }
            }
            // This file marks the folder as an export. It comes first, so that an interrupted export can be repeated.
            OutputFile.replace(folder.resolve("link.js"), Objects.requireNonNull(files.get("link.js")));
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                OutputFile.replace(folder.resolve(file.getKey()), file.getValue());
            }
        } catch (IOException e) {
            throw new CommandFailed("cannot write the page to " + folder + ": " + FileProblems.text(e));
        }
        console.result(
                () -> new ExportedEvent(folder.toString(), files.size()),
                () -> "wrote " + files.size() + " files to " + folder);
        console.note("publish them at an https URL, and run  starling cursors ROOM --bootstrap SEED --static-url URL");
        return true;
    }

    boolean isUsed() {
        return staticUrl != null || signalling != null;
    }

    /**
     * Starts what the options ask for.
     *
     * @param trustCandidates whether browsers may name private addresses
     */
    void start(
            CliCommand command,
            HostSession session,
            WebRtcRoom room,
            IceServers ice,
            boolean trustCandidates,
            Duration timeout,
            Console console) {
        Peer peer = session.peer();
        if (staticUrl != null) {
            console.note("looking for the seed, which the invitation link has to name");
            seed = Optional.of(session.await("seed", () -> InvitedBrowsers.Seed.find(session.world(), peer, timeout)));
        }
        seed.flatMap(InvitedBrowsers.Seed::iceUrl).ifPresent(url -> ice.add(command, peer, url));
        WebRtc rtc = WebRtcSupport.open(
                command, peer, ice.urls(), server -> ice.credentialsAt(command, server), trustCandidates);
        if (signalling != null) {
            Optional<URI> server =
                    Optional.of(signalling).filter(url -> !url.isEmpty()).map(URI::create);
            session.world().spawn("y-webrtc", new YWebRtcMember(room, rtc, peer, server)::run);
        }
        if (staticUrl != null) {
            InvitedBrowsers invited = new InvitedBrowsers(room, peer, seed.orElseThrow());
            invited.serve(rtc, ice::current);
            print(invited.link(staticUrl), room.name(), command, console);
        }
    }

    /** Returns the STUN and TURN servers as JSON, so that the visitors of this peer's own page can join calls too. */
    String iceJson(IceServers ice) {
        return JsonValues.write(ice.current());
    }

    private static void print(String link, String room, CliCommand command, Console console) {
        if (!console.json() && command.shell().outIsTerminal()) {
            console.out().lineNow(QrCodeRenderer.lines(link));
        }
        console.result(
                () -> new InvitationEvent(room, link), () -> console.paint().strong(link));
        console.note("this link joins the room from any network; it contains the key, so share it only with members");
    }

    record ExportedEvent(String folder, int files) implements JsonEvent {}

    record InvitationEvent(String room, String url) implements JsonEvent {}
}

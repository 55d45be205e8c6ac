package dev.starling.cli.torrent;

import dev.starling.bittorrent.Magnet;
import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.PastedCommand;
import dev.starling.core.Endpoint;
import dev.starling.net.FileProblems;
import dev.starling.net.torrent.FileSelection;
import dev.starling.peer.http.UrlText;
import dev.starling.text.Texts;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A torrent argument: a torrent file, its URL, or a magnet link. */
sealed interface TorrentArgument {
    /** The size limit of a torrent file. A million pieces take 20 MB. */
    int BYTES_MAX = 100 << 20;

    /** The end of a message about a file that is not a usable torrent. */
    String ADVICE = "; specify a valid .torrent file, or create one with 'starling torrent create'";

    /** Matches a bare info hash. */
    Pattern HASH = Pattern.compile("(?i)(?:(?:urn:)?btih:)?([0-9a-f]{40}|[a-z2-7]{32})");

    record Whole(Metainfo torrent) implements TorrentArgument {}

    /** A magnet link. {@code peers} has the values of {@code x.pe} that {@link Magnet#peers} lacks, such as host names. */
    record Link(Magnet magnet, List<String> webSeeds, List<String> peers, FileSelection selection)
            implements TorrentArgument {}

    record Remote(URI url) implements TorrentArgument {}

    static TorrentArgument of(String argument, CliCommand command) {
        String given = new File(argument).exists()
                ? argument
                : PastedCommand.parse(argument, "torrent get", command)
                        .map(PastedCommand::argument)
                        .orElse(argument);
        String pasted = Texts.pasted(given);
        Matcher hash = HASH.matcher(pasted);
        boolean onlyHash = hash.matches() && !new File(given).exists();
        try {
            if (onlyHash || isLink(given)) {
                String link = onlyHash ? "magnet:?xt=urn:btih:" + hash.group(1) : given;
                return new Link(
                        Magnet.parse(link),
                        Magnet.parameter(link, "ws"),
                        Magnet.parameter(link, "x.pe").stream()
                                .filter(peer -> !isEndpoint(peer))
                                .toList(),
                        FileSelection.parse(Magnet.parameter(link, "so")));
            }
            if (pasted.matches("(?is)https?://.*")) {
                // A space in a bare URL is part of its path.
                return new Remote(UrlText.toUri(given.strip().matches("(?i)https?://.*") ? given : pasted));
            }
        } catch (IllegalArgumentException e) {
            throw command.usage(String.valueOf(e.getMessage()));
        }
        return new Whole(read(command.shell().path(given)));
    }

    private static boolean isEndpoint(String text) {
        try {
            Endpoint.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    static boolean isLink(String given) {
        return Texts.pasted(given).regionMatches(true, 0, "magnet:", 0, 7);
    }

    static Metainfo read(Path file) {
        if (Files.isDirectory(file)) {
            throw new CommandFailed(file + " is a folder, not a torrent file" + ADVICE);
        }
        try (InputStream in = Files.newInputStream(file)) {
            // The size comes first, so that a large file that is named by mistake is not read into memory.
            long size = Files.size(file);
            if (size > BYTES_MAX) {
                throw tooLarge(file);
            }
            // A pipe has no size.
            byte[] bytes =
                    size > 0 && Files.isRegularFile(file) ? Files.readAllBytes(file) : in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw tooLarge(file);
            }
            return Metainfo.read(bytes);
        } catch (NoSuchFileException e) {
            throw new CommandFailed("the torrent file \"" + file + "\" does not exist; check the path");
        } catch (IOException e) {
            throw new CommandFailed("cannot read the torrent file \"" + file + "\": " + FileProblems.text(e));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CommandFailed("cannot use \"" + file + "\": " + e.getMessage() + ADVICE);
        }
    }

    private static CommandFailed tooLarge(Path file) {
        return new CommandFailed(
                file + " is not a torrent file: it has more than " + (BYTES_MAX >> 20) + " MiB" + ADVICE);
    }
}

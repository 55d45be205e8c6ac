package dev.starling.cli.torrent;

import dev.starling.bittorrent.Magnet;
import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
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

    /** Matches a bare info hash. */
    Pattern HASH = Pattern.compile("(?i)(?:(?:urn:)?btih:)?([0-9a-f]{40}|[a-z2-7]{32})");

    record Whole(Metainfo torrent) implements TorrentArgument {}

    record Link(Magnet magnet, List<String> webSeeds, FileSelection selection) implements TorrentArgument {}

    record Remote(URI url) implements TorrentArgument {}

    static TorrentArgument of(String given, CliCommand command) {
        String pasted = Texts.pasted(given);
        Matcher hash = HASH.matcher(pasted);
        boolean onlyHash = hash.matches() && !new File(given).exists();
        try {
            if (onlyHash || isLink(given)) {
                String link = onlyHash ? "magnet:?xt=urn:btih:" + hash.group(1) : given;
                return new Link(
                        Magnet.parse(link),
                        Magnet.parameter(link, "ws"),
                        FileSelection.parse(Magnet.parameter(link, "so")));
            }
            if (pasted.matches("(?is)https?://.*")) {
                // A space in a bare URL is part of its path.
                return new Remote(UrlText.toUri(given.strip().matches("(?i)https?://.*") ? given : pasted));
            }
        } catch (IllegalArgumentException e) {
            throw command.usage(String.valueOf(e.getMessage()));
        }
        return new Whole(read(Path.of(given)));
    }

    static boolean isLink(String given) {
        return Texts.pasted(given).regionMatches(true, 0, "magnet:", 0, 7);
    }

    static Metainfo read(Path file) {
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
            throw new CommandFailed("there is no file " + file);
        } catch (IOException e) {
            throw new CommandFailed("cannot read " + file + ": " + e.getMessage());
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CommandFailed(file + ": " + e.getMessage());
        }
    }

    private static CommandFailed tooLarge(Path file) {
        return new CommandFailed(file + " is not a torrent file: it has more than " + (BYTES_MAX >> 20) + " MiB");
    }
}

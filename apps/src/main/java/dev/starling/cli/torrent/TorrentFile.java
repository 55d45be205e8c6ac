package dev.starling.cli.torrent;

import dev.starling.bittorrent.Magnet;
import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** What a user names: a torrent file, or a magnet link. */
sealed interface TorrentFile {
    /** Torrents of a million pieces have twenty of them. */
    int BYTES_MAX = 100 << 20;

    /** Of a torrent, as people pass it on without the rest of the link. */
    Pattern HASH = Pattern.compile("[0-9a-fA-F]{40}");

    record Whole(Metainfo torrent) implements TorrentFile {}

    record Link(Magnet magnet) implements TorrentFile {}

    static TorrentFile of(String given, CliCommand command) {
        boolean hash = HASH.matcher(given).matches() && !Files.exists(Path.of(given));
        if (hash || isLink(given)) {
            try {
                return new Link(Magnet.parse(hash ? "magnet:?xt=urn:btih:" + given : given));
            } catch (IllegalArgumentException e) {
                throw command.usage(String.valueOf(e.getMessage()));
            }
        }
        if (given.matches("(?i)https?://.*")) {
            throw command.usage("a torrent file on this machine, or a magnet link; fetch " + given + " first");
        }
        return new Whole(read(Path.of(given)));
    }

    static boolean isLink(String given) {
        return given.regionMatches(true, 0, "magnet:", 0, 7);
    }

    static Metainfo read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new CommandFailed(file + " is no torrent file: it has more than " + (BYTES_MAX >> 20) + " MiB");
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
}

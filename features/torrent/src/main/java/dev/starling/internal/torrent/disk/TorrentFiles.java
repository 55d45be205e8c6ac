package dev.starling.internal.torrent.disk;

import dev.starling.core.IpAddress;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.runner.HostLookup;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads a {@code .torrent} file from the disk or from a web server. The methods block, and throw {@link PeerException}. */
public final class TorrentFiles {
    /** The end of a message about a file that is not a usable torrent. */
    private static final String ADVICE = "; specify a valid .torrent file";

    /** The size limit of a torrent file. A million pieces take 20 MB. */
    private static final int BYTES_MAX = 100 << 20;

    private TorrentFiles() {}

    public static Metainfo read(Path file) {
        if (Files.isDirectory(file)) {
            throw Subcode.INVALID_TORRENT.exception(
                    PeerException.Code.STORAGE, file + " is a folder, not a torrent file" + ADVICE);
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
            throw new PeerException(
                    PeerException.Code.STORAGE, "the torrent file \"" + file + "\" does not exist; check the path", e);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "cannot read the torrent file \"" + file + "\": " + FileProblems.text(e),
                    e);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw Subcode.INVALID_TORRENT.exception(
                    PeerException.Code.PROTOCOL, "cannot use \"" + file + "\": " + e.getMessage() + ADVICE, e);
        }
    }

    private static PeerException tooLarge(Path file) {
        return Subcode.INVALID_TORRENT.exception(
                PeerException.Code.TOO_LARGE,
                file + " is not a torrent file: it has more than " + (BYTES_MAX >> 20) + " MiB" + ADVICE);
    }

    /**
     * Downloads a torrent file. The user chose the URL, so it may be private. A public server may redirect to a private address only if
     * {@code allowPrivate} is set.
     */
    public static Metainfo fetch(World world, URI url, boolean allowPrivate) {
        String name = UrlText.redact(url.toString());
        try (LinkDriver links = InternalWorld.of(world).newLinkDriver()) {
            String host = String.valueOf(url.getAuthority()).replaceAll("^.*@|:[0-9]*$|[\\[\\]]", "");
            boolean publicOnly = !allowPrivate
                    && HostLookup.start(world, links, host, 0).await(HostLookup.TIMEOUT).orElse(List.of()).stream()
                            .anyMatch(server -> isPublic(server.ip()));
            return Metainfo.read(
                    links.fetch(new WebQuestion(url, ip -> !publicOnly || isPublic(ip), BYTES_MAX, Optional.empty())));
        } catch (PeerException e) {
            throw new PeerException(e.code(), "cannot download " + name + ": " + e.getMessage(), e);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "cannot use " + name + ": " + e.getMessage() + "; specify the URL of a valid .torrent file",
                    e);
        }
    }

    private static boolean isPublic(IpAddress address) {
        IpAddress ip = address.unwrapIpv4();
        return !(ip.isPrivate() || ip.isLoopback() || ip.isWildcard() || ip.isMulticastOrReserved());
    }
}

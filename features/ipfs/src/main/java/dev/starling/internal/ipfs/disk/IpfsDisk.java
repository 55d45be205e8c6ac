package dev.starling.internal.ipfs.disk;

import dev.starling.internal.store.disk.UserPaths;
import dev.starling.ipfs.BlockStore;
import dev.starling.ipfs.Destination;
import dev.starling.ipfs.Source;
import dev.starling.transfer.DownloadFolder;
import java.nio.file.Path;
import java.util.function.Predicate;

/** Opens local files and folders for IPFS. The public class {@code IpfsFiles} documents each method. */
public final class IpfsDisk {
    private IpfsDisk() {}

    public static Source source(Path path) {
        return source(path, hidden -> false);
    }

    public static Source source(Path path, Predicate<Path> includesHidden) {
        return IpfsSources.of(UserPaths.absolute(path), includesHidden);
    }

    public static Source.File file(Path path) {
        return IpfsSources.file(UserPaths.absolute(path));
    }

    public static Destination destination(Path target) {
        return new IpfsDestination(DownloadFolder.at(target));
    }

    public static BlockStore store(Path folder, long bytesMax) {
        return BlockStore.on(IpfsBlockFolder.open(folder), bytesMax);
    }
}

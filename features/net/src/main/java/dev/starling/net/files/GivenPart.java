package dev.starling.net.files;

import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** @deprecated Use {@link SeededFiles}. */
@Deprecated
public final class GivenPart extends SeededFiles {
    GivenPart(Path root, Listing listing, int pieces, List<Path> paths) throws IOException {
        super(root, listing, pieces, paths);
    }

    /** @deprecated Use {@link SeededFiles#of}. */
    @Deprecated
    public static GivenPart of(Path path, Listing listing, int pieces) {
        return (GivenPart) SeededFiles.of(path, listing, pieces);
    }
}

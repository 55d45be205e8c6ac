package dev.starling.cli.ipfs;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.Range;
import dev.starling.ipfs.DagLimits;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of the commands that read untrusted content. */
final class LimitOptions {
    /** The user's own files are trusted, so their size and number are not limited. */
    static final DagLimits OWN_FILES =
            DagLimits.DEFAULT.bytesMax(Long.MAX_VALUE).entriesMax(Integer.MAX_VALUE);

    @Range(min = 1)
    @Option(
            names = "--max-size",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 16,
            description = "Refuse content that is larger than this size, e.g. 500MiB. Default: 1024GiB.")
    private @Nullable Long bytesMax;

    @Range(min = 1)
    @Option(
            names = "--max-entries",
            paramLabel = "N",
            order = 17,
            description = "Refuse content with more than N files, folders and links. Default: 1000000.")
    private @Nullable Integer entriesMax;

    DagLimits chosen() {
        DagLimits limits = bytesMax == null ? DagLimits.DEFAULT : DagLimits.DEFAULT.bytesMax(bytesMax);
        return entriesMax == null ? limits : limits.entriesMax(entriesMax);
    }
}

package dev.starling.cli.frame;

import dev.starling.transfer.Contents;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A running web page from which browsers download files and to which they upload files. */
public interface FilePageServer extends AutoCloseable {
    int port();

    /** Returns whether an upload is in progress. */
    boolean isUploading();

    @Override
    void close();

    /** Receives the page's events, on many threads. {@code who} is the client's address. */
    interface Listener {
        void onEntered(String who);

        void onDownloaded(String what, long bytes, String who);

        /** Called when a client has downloaded everything. */
        void onDownloadedAll(String who);

        void onUploaded(String where, long bytes, String who);

        /** Called with a human-readable description of a failure. */
        void problem(String what);
    }

    /**
     * The page's settings.
     *
     * @param host the local address to listen on
     * @param port the port, or 0 for any free one
     * @param code the access code
     * @param contents the files to download, or null
     * @param text the text to show, or empty
     * @param into the folder for uploads
     * @param hostNames the public DNS names that the page may be requested by
     */
    record Settings(
            String host,
            int port,
            String code,
            @Nullable Contents contents,
            String text,
            Path into,
            Set<String> hostNames,
            Listener watch) {}
}

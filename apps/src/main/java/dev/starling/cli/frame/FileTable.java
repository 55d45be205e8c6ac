package dev.starling.cli.frame;

import dev.starling.transfer.Contents;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A page on which people of the same network fetch files and leave some; open until it is closed. */
public interface FileTable extends AutoCloseable {
    int port();

    /** Whether somebody is leaving a file just now. */
    boolean isTaking();

    @Override
    void close();

    /** Told what happens there, from many threads; {@code who} is an address. */
    interface Watch {
        void entered(String who);

        void gave(String what, long bytes, String who);

        /** Somebody has all that there is to fetch. */
        void hasAll(String who);

        void took(String where, long bytes, String who);

        /** Something did not go as it was meant to, for people. */
        void problem(String what);
    }

    /**
     * What it is to be like.
     *
     * @param host the address of this machine to listen at
     * @param port 0 for any that is free
     * @param code that lets people in
     * @param contents to be fetched; null for nothing
     * @param text to be read; empty for none
     * @param into the folder for what people leave
     * @param hostNames the public DNS names that the page may be requested by
     */
    record Plan(
            String host,
            int port,
            String code,
            @Nullable Contents contents,
            String text,
            Path into,
            Set<String> hostNames,
            Watch watch) {}
}

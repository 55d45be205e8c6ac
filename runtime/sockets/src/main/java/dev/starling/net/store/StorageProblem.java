package dev.starling.net.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.Locale;

/** The category of a file system error, with advice for the user. */
enum StorageProblem {
    FULL("free some space on that file system"),
    QUOTA("delete files or have the quota raised"),
    READ_ONLY("mount it writable, or use a folder elsewhere"),
    DENIED("make it yours (chown -R \"$USER\" FOLDER; chmod -R u+rwX FOLDER), or use a folder elsewhere"),
    DESCRIPTORS("raise the limit of open files (ulimit -n) or open fewer peers"),
    MEDIUM("the disk reports errors: save what you can and replace it"),
    OTHER("check the folder and its file system, or choose another folder");

    private final String advice;

    StorageProblem(String advice) {
        this.advice = advice;
    }

    static StorageProblem of(IOException e) {
        String text = reason(e).toLowerCase(Locale.ROOT);
        if (text.contains("no space left")) {
            return FULL;
        }
        if (text.contains("quota")) {
            return QUOTA;
        }
        if (text.contains("read-only file system")) {
            return READ_ONLY;
        }
        if (e instanceof AccessDeniedException
                || text.contains("permission denied")
                || text.contains("not permitted")) {
            return DENIED;
        }
        if (text.contains("too many open files")) {
            return DESCRIPTORS;
        }
        return text.contains("input/output error") ? MEDIUM : OTHER;
    }

    /** Returns the operating system's reason. */
    static String reason(IOException e) {
        return FileErrors.text(e);
    }

    /** Returns the advice for a folder. */
    String advice(String folder) {
        return advice.replace("FOLDER", folder);
    }
}

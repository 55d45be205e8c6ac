package dev.starling.filesharing.napster;

import dev.starling.core.IpAddress;
import java.util.List;

/**
 * An OpenNap message between a client and the server. File and program names must not contain quotes, and nicks must
 * not contain spaces.
 */
public sealed interface NapsterMessage {
    /** Type 0: the reason why a login was refused. */
    record LoginError(String text) implements NapsterMessage {}

    /**
     * Type 2: a login request.
     *
     * @param port the port on which the client accepts connections, or 0 if it is firewalled
     * @param client the name of the client program
     * @param link the link speed class: 0 for unknown, then from 1 (14.4 kbit/s modem) to 10 (T3 or better)
     */
    record Login(String nick, String password, int port, String client, int link) implements NapsterMessage {}

    /** Type 3: the login acknowledgement. */
    record LoginAccepted(String email) implements NapsterMessage {}

    /** Type 100: the client shares a file. */
    record Share(Tune tune) implements NapsterMessage {}

    /** Type 102: the client stops sharing a file. */
    record Unshare(String file) implements NapsterMessage {}

    /**
     * Type 200: a search request.
     *
     * @param words the words that must all occur in the file name
     * @param resultsMax the maximum number of results
     * @param conditions further conditions that a result must meet
     * @param wma whether to match only Windows Media files, whose digest is {@link #WMA}
     */
    record Search(String words, int resultsMax, List<Condition> conditions, boolean wma) implements NapsterMessage {
        /** The digest value that clients report for a Windows Media file. */
        public static final String WMA = "WMA-FILE";

        /** Creates a search for files of any kind. */
        public Search(String words, int resultsMax, List<Condition> conditions) {
            this(words, resultsMax, conditions, false);
        }
    }

    /** Type 201: one search result. */
    record Result(Tune tune, String nick, IpAddress ip, int link) implements NapsterMessage {}

    /** Type 202: the end of the search results. */
    record SearchEnd() implements NapsterMessage {}

    /** Type 203: a request to download a file from a user. */
    record Download(String nick, String file) implements NapsterMessage {}

    /**
     * Type 204: the download acknowledgement, with the uploader's address. Port 0 means that the uploader is
     * firewalled.
     */
    record DownloadAccepted(String nick, IpAddress ip, int port, String file, String md5, int link)
            implements NapsterMessage {}

    /** Type 206: the requested file is not available. */
    record NotAvailable(String nick, String file) implements NapsterMessage {}

    /** Type 214: the server's statistics. */
    record Statistics(long users, long files, long gigabytes) implements NapsterMessage {}

    /** Type 404: a general error message. */
    record Refused(String text) implements NapsterMessage {}

    /**
     * Type 607: an upload request, with which the server notifies a client that a user wants one of its files.
     *
     * @param link the requesting user's link speed class, as in {@link Login}
     */
    record UploadAsked(String nick, String file, int link) implements NapsterMessage {}

    /** Type 608: the client accepts an upload request. */
    record UploadAccepted(String nick, String file) implements NapsterMessage {}

    /** A message of any other type, or one whose payload does not match its type. */
    record Other(int type, String text) implements NapsterMessage {}

    /**
     * The metadata of a shared file.
     *
     * @param md5 32 hexadecimal digits, the digest of about the first 300 KB; it is not verified
     * @param size the size in bytes
     */
    record Tune(String file, String md5, long size, int kbps, int hertz, int seconds) {}

    /** An additional condition that a search result must meet. */
    record Condition(Field field, Comparison comparison, int value) {
        /** The property that a condition tests. */
        public enum Field {
            LINESPEED,
            BITRATE,
            FREQ
        }

        /** The comparison operator of a condition. */
        public enum Comparison {
            AT_LEAST,
            AT_BEST,
            EQUAL_TO;

            /** Returns the operator as it is written on the wire. */
            String words() {
                return name().replace('_', ' ');
            }
        }

        /** Returns whether a file, shared by a user with the given link speed class, meets this condition. */
        boolean holds(Tune tune, int link) {
            int measured = switch (field) {
                case LINESPEED -> link;
                case BITRATE -> tune.kbps();
                case FREQ -> tune.hertz();
            };
            return switch (comparison) {
                case AT_LEAST -> measured >= value;
                case AT_BEST -> measured <= value;
                case EQUAL_TO -> measured == value;
            };
        }
    }
}

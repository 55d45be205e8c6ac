package dev.starling.filesharing.napster;

import java.util.List;

/** An event that a Napster client or server reports. */
public sealed interface NapsterEvent {
    /** The server has accepted the login. */
    record LoggedIn() implements NapsterEvent {}

    /** A search has completed. */
    record Found(String words, List<NapsterMessage.Result> results, long tookNs) implements NapsterEvent {}

    /** A search, login or download request has failed. */
    record Failed(String what, String reason) implements NapsterEvent {}

    /** The uploader has accepted a download request. */
    record Accepted(NapsterMessage.DownloadAccepted where) implements NapsterEvent {}

    /** Another user has requested a local file and will connect. */
    record Wanted(String nick, String file) implements NapsterEvent {}

    /**
     * The server has processed a request. The event gives the request's time in the server and the remaining queue
     * length.
     */
    record Served(long waitedNs, int queued) implements NapsterEvent {}
}

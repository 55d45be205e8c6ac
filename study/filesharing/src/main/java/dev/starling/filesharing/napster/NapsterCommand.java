package dev.starling.filesharing.napster;

/** A command from the application to a Napster client. */
public sealed interface NapsterCommand {
    /** Logs in to the server. */
    record Enter(NapsterMessage.Login login) implements NapsterCommand {}

    /** Shares a file. */
    record Offer(NapsterMessage.Tune tune) implements NapsterCommand {}

    /** Searches for files. Only one search can run at a time. */
    record Find(String words) implements NapsterCommand {}

    /** Requests a file from a user. */
    record Fetch(String nick, String file) implements NapsterCommand {}
}

package dev.starling.config;

/** The user name and the password of a TURN client. */
public record TurnCredentials(String user, String password) {
    @Override
    public String toString() {
        return user + ":***";
    }
}

package dev.starling.cli.session;

import dev.starling.cli.frame.SecretFile;
import java.util.Optional;

/**
 * What admits a peer to a room, a group or a job.
 *
 * @param secret empty only if the source is {@link Source#OPEN}
 */
public record Admission(Optional<String> secret, Source source) {
    /** The origin of the secret. */
    public enum Source {
        /** The user chose {@code --open}, so the name alone admits a peer. */
        OPEN,
        /** This run has generated the secret. */
        NEW,
        /** The profile or the state folder holds the secret from an earlier run. */
        STORED,
        /** The secret has the form of a generated one, and comes from elsewhere, such as an invitation. */
        GENERATED,
        /** The user chose the secret, which may therefore protect other things too and is never printed as an invitation. */
        CHOSEN
    }

    public boolean isOwn() {
        return source == Source.NEW || source == Source.STORED;
    }

    public boolean isOpen() {
        return source == Source.OPEN;
    }

    /**
     * Returns the shell command with which another peer gets the same admission. A generated secret is in a variable, which unlike an
     * argument does not appear in the process list.
     *
     * @param arguments the quoted words after {@code starling}
     */
    public String invitation(String arguments) {
        String command = "starling " + arguments;
        return switch (source) {
            case OPEN -> command + " --open";
            case NEW, STORED, GENERATED -> SecretFile.VARIABLE + "=" + secret.orElseThrow() + " " + command;
            case CHOSEN -> command + " --secret-file FILE";
        };
    }

    @Override
    public String toString() {
        return "Admission[" + source + "]";
    }
}

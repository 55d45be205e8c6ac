package dev.starling.testbed.run;

import java.util.List;
import java.util.Map;

/** A protocol that the testbed can run, with the settings that only it has. An implementation is immutable. */
public interface Protocol {
    /** How time passes in a run. It also selects the panel of the page, and the keys of a scenario file. */
    enum Kind {
        /** Time passes continuously, and commands may overlap. */
        PEERS("transport"),
        /** The peers work in rounds, and commands run between two rounds. */
        OVERLAY("overlay"),
        /** Time passes only while a command runs. */
        DEMO("demo");

        private final String key;

        Kind(String key) {
            this.key = key;
        }

        /** Returns the key under which a scenario file or a recording names the protocol. */
        public String key() {
            return key;
        }
    }

    /** The syntax of a command and a description of its effect, for users. */
    record Form(String syntax, String effect) {}

    /** The command that runs one round of an overlay. */
    String ROUND = "round";

    Kind kind();

    /** Returns the name, such as {@code tcp} or {@code kademlia}. */
    String label();

    /** Returns the other settings, under the names that a recording's header has for them. */
    default Map<String, Object> settings() {
        return Map.of();
    }

    /** Returns the command line that starts a run, without the program's name. */
    String commandLine(Setup setup);

    List<Form> forms();

    /**
     * Returns the standard spelling of a command.
     *
     * @throws IllegalArgumentException if it is invalid, with a message that names the expected form
     */
    String normalize(String line);

    /**
     * Refuses a run that cannot work, before anything has started.
     *
     * @throws IllegalArgumentException with the reason, and with settings that can work
     */
    default void requireFeasible(Setup setup) {}

    /** Creates the network, which has no peers until it is started. */
    Network open(Network.Context context);
}

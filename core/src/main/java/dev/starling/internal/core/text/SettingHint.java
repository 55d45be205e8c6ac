package dev.starling.internal.core.text;

import java.util.function.Predicate;

/**
 * A setting that a message of the library recommends. The message describes the remedy in words, and adds the Java method in parentheses.
 * The command line shows its option there instead, or nothing if the running command lacks that option.
 */
public enum SettingHint {
    BOOTSTRAP("PeerOptions.bootstrap", "--bootstrap"),
    CONNECTIONS("PeerOptions.swarm", "--relay-max-connections"),
    MAILBOXES("MailboxLimits.mailboxes", "--mailbox-max-mailboxes"),
    MAILBOX_CONNECTIONS("Mailboxes.configure", "--mailbox-max-connections"),
    MAILBOX_STORAGE("MailboxLimits.bytes", "--mailbox-max-storage"),
    MAILBOX_SERVER("TransferOptions.server", "--relay-url"),
    MAP_PORTS("PeerOptions.mapPorts", "--map-ports"),
    MDNS("PeerOptions.mdns", "--mdns"),
    ORIGINS("Settings.origins", "--origin"),
    PRIVATE_ADDRESSES("TorrentOptions.privateAddresses", "--private"),
    RELAY_CIRCUITS("RelayLimits.circuits", "--relay-max-circuits"),
    RELAY_CIRCUITS_OF_PEER("RelayLimits.circuitsPerPeer", "--relay-max-circuits-per-peer"),
    RELAY_RESERVATIONS("RelayLimits.reservations", "--relay-max-reservations"),
    RELAY_RESERVATIONS_OF_IP("RelayLimits.reservationsPerIp", "--relay-max-reservations-per-ip"),
    REPLACE_KEY("KeyFile.write with replace", "--force"),
    TRANSIT_CONNECTIONS("Settings.connections", "--transit-max-connections"),
    TURN_ALLOCATIONS("TurnLimits.allocations", "--turn-max-allocations"),
    TURN_ALLOCATIONS_OF_USER("TurnLimits.allocationsPerUser", "--turn-max-allocations-per-user");

    private final String method;
    private final String option;

    SettingHint(String method, String option) {
        this.method = method;
        this.option = option;
    }

    /** Returns a remedy, followed by the Java method in parentheses. */
    public String after(String remedy) {
        return remedy + " (" + method + ")";
    }

    /** Rewrites the hints in a message for a command that has the given options. */
    public static String forCommand(String message, Predicate<String> hasOption) {
        String text = message;
        for (SettingHint hint : values()) {
            text = text.replace(hint.after(""), hasOption.test(hint.option) ? " (" + hint.option + ")" : "");
        }
        return text;
    }
}

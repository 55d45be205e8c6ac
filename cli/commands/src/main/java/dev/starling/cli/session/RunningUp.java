package dev.starling.cli.session;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.encoding.PeerId;
import dev.starling.node.host.ControlClient;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.UserFolders;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides whether a command may use the connections of {@code starling up}. */
public final class RunningUp {
    /** The options that only a host in the command's own process can follow. */
    private static final List<String> HOST_OPTIONS =
            List.of("--listen", "--mdns", "--private", "--map-ports", "--security", "--trust");

    private RunningUp() {}

    /** Returns the {@code up} that connects to a peer for this command, if the peer is a contact and no address is given. */
    public static Optional<ControlClient> forContact(
            CliCommand command, HostSettings settings, NamedPeer peer, Console console) {
        Map<String, String> environment = command.shell().environment();
        Optional<UserFolders> folders = UserFolders.of(environment);
        if (folders.isEmpty()
                || !peer.needsLookup()
                || settings.hasKey()
                || settings.state() != null
                || hasHostOptions(command)) {
            return Optional.empty();
        }
        Optional<PeerId> id = peer.address().peerId();
        try (ProfileProcess self = new ProfileProcess(
                folders.get(), command.fullName(), RunningCommand.Rank.CLIENT, settings.bootstrap(), console::note)) {
            return self.findUp(usesProfileNetwork(command))
                    .filter(up -> up.addresses().stream()
                            .noneMatch(address -> address.peerId().equals(id)))
                    .filter(_ ->
                            id.flatMap(Contacts.readOrNone(environment)::nameOf).isPresent())
                    .flatMap(self::clientOf);
        }
    }

    /** Returns a client of the profile's {@code up}, whatever its bootstrap peers. */
    static Optional<ControlClient> client(CliCommand command, Console console) {
        try (ProfileProcess self = new ProfileProcess(
                UserFolders.required(command.shell().environment()),
                command.fullName(),
                RunningCommand.Rank.CLIENT,
                List.of(),
                console::note)) {
            return self.findUp(/* anyNetwork= */ true).flatMap(self::clientOf);
        }
    }

    static boolean hasHostOptions(CliCommand command) {
        return !Collections.disjoint(command.given(), HOST_OPTIONS);
    }

    /** Returns whether the user has not asked for particular bootstrap peers in this run. */
    static boolean usesProfileNetwork(CliCommand command) {
        Setting bootstrap = command.configuration().applied().get("--bootstrap");
        return !command.given().contains("--bootstrap")
                && command.namedConfigurationFile().isEmpty()
                && (bootstrap == null || bootstrap.source() == Setting.Source.FILE);
    }
}

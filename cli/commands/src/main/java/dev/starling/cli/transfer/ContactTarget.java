package dev.starling.cli.transfer;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.TunnelHostOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.Addresses;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The contact that {@code send --to}, {@code get --from} or {@code chat --with} names.
 *
 * @param profileData the folder in which the profile stores its data
 */
public record ContactTarget(String name, PeerId peer, Path profileData) {
    /** A contact knows the user by the profile's identity. */
    private static final List<String> OTHER_IDENTITIES = List.of("--key", "--state");

    /**
     * Finds the contact.
     *
     * @param option the option that names it
     * @param inapplicable the options that must not be on the command line beside it. Configured ones are ignored
     */
    public static ContactTarget of(CliCommand command, String option, String name, List<String> inapplicable) {
        for (String given : command.given()) {
            if (isTyped(command, given) && (inapplicable.contains(given) || OTHER_IDENTITIES.contains(given))) {
                throw command.usage(given + " does not apply to " + option + " CONTACT; leave out one of the two");
            }
        }
        try {
            Contacts contacts = Contacts.read(command.shell().environment());
            PeerId peer = contacts.named(name)
                    .orElseThrow(() -> command.usage(option + ": " + contacts.unknown(name)))
                    .peerId();
            UserFolders folders = UserFolders.required(command.shell().environment());
            if (!folders.hasIdentity()) {
                throw new CommandFailed(option + " needs the identity by which your contacts know you; create one"
                        + " with 'starling init', and then run 'starling pair'");
            }
            return new ContactTarget(Contacts.checkedName(name), peer, folders.data());
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    /** Returns whether an option is on the command line, and not only in the configuration. */
    public static boolean isTyped(CliCommand command, String option) {
        return command.given().contains(option) && !command.configuration().provides(option);
    }

    /** Returns the contact's name if an argument is one, so that an error can suggest the right option. */
    public static Optional<String> nameIn(Shell shell, String argument) {
        // The colon is the syntax of scp.
        String name = argument.endsWith(":") ? argument.substring(0, argument.length() - 1) : argument;
        return Contacts.isName(name)
                        && Contacts.readOrNone(shell.environment()).named(name).isPresent()
                ? Optional.of(Contacts.checkedName(name))
                : Optional.empty();
    }

    /** Joins the profile's host. */
    public ProfileSession open(CliCommand command, Console console, HostSettings settings) {
        TunnelHostOptions network = TunnelHostOptions.of(
                bootstrap(command),
                command.valuesOf("--listen", Multiaddr.class),
                command.isOn("--mdns"),
                command.isOn("--private"));
        ProfileSession session = new ProfileSession(command, console, settings, network, RunningCommand.Rank.SHORT);
        if (session.peerId().equals(peer)) {
            session.close();
            throw new CommandFailed("the contact " + name + " is this profile itself; name another contact");
        }
        return session;
    }

    /** Unlike a transfer by code, a contact can be found in the public network, which the shared key leaves out for these commands. */
    private static List<Multiaddr> bootstrap(CliCommand command) {
        if (command.given().contains("--bootstrap")) {
            return command.valuesOf("--bootstrap", Multiaddr.class);
        }
        Configuration configuration = command.configuration();
        return SharedKey.BOOTSTRAP
                .fromEnvironment(command.shell().environment())
                .or(() -> configuration.inFile().stream()
                        .filter(setting -> setting.path().equals(List.of(SharedKey.BOOTSTRAP.key())))
                        .findFirst())
                .map(Setting::values)
                .orElse(List.of())
                .stream()
                .map(Addresses::parseLibp2p)
                .toList();
    }

    public ContactLink link(ProfileSession session) {
        return new ContactLink(session, session.peerId(), session::contacts, peer);
    }
}

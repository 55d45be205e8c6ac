package dev.starling.cli.identity;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.ProfileEdit;
import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.node.fleet.Member;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.UserFolders;
import dev.starling.reach.Ticket;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code starling contacts rename}. */
@Command(
        header = "Rename a contact, also in the configuration file.",
        description =
                "Its connections through 'starling up' stay open. A machine of your fleet is renamed everywhere, which needs the fleet key; its old name stays valid. With --json one line {\"event\":\"renamed\",\"name\",\"from\"}.",
        footer = "  starling contacts rename laptop travel")
final class RenameContactCommand extends CliCommand {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The present name of the contact.")
    private @Nullable String name;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NEW", description = "The new name of the contact.")
    private @Nullable String newName;

    private final ContactKeys keys;

    RenameContactCommand(Shell shell, ContactKeys keys) {
        super(shell);
        this.keys = keys;
    }

    @Override
    public int run(Console console) {
        String from = ContactsCommand.name(name, this);
        if (newName == null) {
            throw usage("missing argument NEW: specify the new name for " + from);
        }
        String to = ContactsCommand.name(newName, this);
        UserFolders folders = UserFolders.required(shell().environment());
        Contacts contacts = Contacts.read(folders);
        for (Setting setting : keys.naming(to, configuration().content().settings())) {
            if (contacts.named(to).isEmpty()) {
                throw new CommandFailed(setting.origin() + " already names " + to + ", so " + from
                        + " would gain that access; remove the name there first");
            }
        }
        Optional<PeerId> peer = contacts.named(from).map(Ticket::peerId);
        Optional<Member> member = contacts.fleet()
                .active()
                .flatMap(fleet -> peer.isPresent()
                        ? fleet.entry(peer.get())
                        : contacts.fleet().self().flatMap(fleet::entry).filter(self -> self.hasName(from)));
        if (member.isPresent() && !contacts.isPaired(from)) {
            FleetKey key = FleetKey.require(shell());
            key.file().update(state -> state.rename(key.key(), member.get(), to));
        } else {
            renamePaired(folders, from, to, console);
        }
        SshCommand.updateNames(this, console);
        console.result(() -> new RenamedEvent(to, from), () -> from + " is now " + to);
        return ExitCode.DONE;
    }

    private void renamePaired(UserFolders folders, String from, String to, Console console) {
        // The contact has both names while the rules change, so it never loses its access.
        ProfileEdit.edit(this, StagedFile.Access.DEFAULT, file -> {
            for (Setting setting : keys.naming(from, file.settings())) {
                List<String> values = setting.valuesAfterRenaming(from, to);
                if (!values.equals(setting.values())) {
                    file.replaceValues(setting.path(), values);
                }
            }
            Contacts.duplicate(folders, from, to);
        });
        ProfileEdit.reloadUp(this, console);
        Contacts.remove(folders, from);
    }

    record RenamedEvent(String name, String from) implements JsonEvent {}
}

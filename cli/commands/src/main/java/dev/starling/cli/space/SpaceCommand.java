package dev.starling.cli.space;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Parser;
import dev.starling.cli.frame.Prompts;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.DiscoveryOptions;
import dev.starling.cli.session.HostSettings;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.IdentityUse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling space} and the command lines of its actions, which {@link SpaceActions} runs. */
@Command(
        header = "Share chats and pages with members, also with those who are away.",
        synopsisSubcommandLabel = "ACTION",
        description =
                "A space has administrators, writers and readers, each with several devices, and keepers that store it without a key."
                        + " Name a space or a member by its name or the beginning of its id. A change exits with 1 unless another device has confirmed it.",
        footer = {
            "  starling space create family",
            "  starling space invite family Bob --code",
            "  starling space join",
            "  starling chat --space family"
        })
public final class SpaceCommand extends ActionsCommand {
    private static final String CHANGED = "With --json {\"event\":\"changed\",\"space\",\"change\",\"confirmed\"}.";
    private static final String SUMMARY = "{\"event\":\"space\",\"id\",\"name\",\"role\",\"connected\",\"bytes\"}";
    private static final String MEMBER = "The member's name, or the beginning of its id.";

    public SpaceCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("create", Create::new),
                        new Commands.Entry("invite", Invite::new),
                        new Commands.Entry("withdraw", Withdraw::new),
                        new Commands.Entry("join", Join::new),
                        new Commands.Entry("list", ListAll::new),
                        new Commands.Entry("show", Show::new),
                        new Commands.Entry("add-keeper", AddKeeper::new),
                        new Commands.Entry("role", SetRole::new),
                        new Commands.Entry("rename", Rename::new),
                        new Commands.Entry("remove", Remove::new),
                        new Commands.Entry("restore", Restore::new),
                        new Commands.Entry("uphold", Uphold::new),
                        new Commands.Entry("compact", Compact::new),
                        new Commands.Entry("leave", Leave::new),
                        new Commands.Entry("delete", Delete::new))),
                "missing action: specify create, invite, join, list, show, or another that 'starling space --help' lists");
    }

    static final class DeviceConverter implements Parser<String> {
        @Override
        public String read(String text) {
            return PeerId.parse(text).toString();
        }
    }

    /** An action whose name is the verb of its request. */
    abstract static class Action extends CliCommand {
        private static final int LINK_BYTES_MAX = 64 << 10;

        @Mixin
        private final DiscoveryOptions network = new DiscoveryOptions();

        @Mixin
        final HostSettings settings = new HostSettings().as(IdentityUse.SHORT_SERVER);

        Action(Shell shell) {
            super(shell);
        }

        abstract List<String> arguments(Console console);

        boolean isForSeed() {
            return false;
        }

        Duration timeout() {
            return settings.joinTimeout();
        }

        @Override
        public void checkValues() {
            settings.check(this);
        }

        @Override
        public final int run(Console console) {
            checkValues();
            Message request = SpaceSession.request(commandName(), timeout(), arguments(console));
            try (SpaceSession session = new SpaceSession(this, console, settings, network)) {
                shell().statusLine().show("waiting for the other devices …");
                if (isForSeed()) {
                    session.callSeed(request);
                } else {
                    session.call(request, _ -> {});
                }
            }
            return ExitCode.DONE;
        }

        final <T> T required(@Nullable T value, String label) {
            if (value == null) {
                throw usage("missing argument " + label);
            }
            return value;
        }

        final String role(String text) {
            if (!List.of("reader", "writer", "administrator").contains(text)) {
                throw usage("a role is reader, writer or administrator, not \"" + text + "\"");
            }
            return text.toUpperCase(Locale.ROOT);
        }

        /** Reads a secret from stdin, where other users cannot see it. A piped link may be wrapped. */
        final String readSecret(String what) {
            try {
                String text = shell().worlds().isInteractive()
                        ? Prompts.ask(shell(), "Enter " + what + ":").orElse("")
                        : new String(shell().in().readNBytes(LINK_BYTES_MAX), StandardCharsets.UTF_8);
                if (text.isBlank()) {
                    throw usage("stdin must have " + what);
                }
                return text.strip();
            } catch (IOException e) {
                throw new CommandFailed("cannot read " + what + " from stdin: " + e.getMessage());
            }
        }

        /** Returns an address that ends with the peer id, if that is known. */
        static Multiaddr addressOf(NamedPeer peer) {
            return peer.ticket()
                    .flatMap(ticket -> ticket.addresses().stream()
                            .findFirst()
                            .map(hint -> hint.peerId().equals(peer.address().peerId())
                                    ? hint
                                    : hint.withPeerId(ticket.peerId())))
                    .orElse(peer.address());
        }
    }

    abstract static class InSpace extends Action {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "SPACE",
                description = "The space's name, or the beginning of its id.")
        private @Nullable String space;

        InSpace(Shell shell) {
            super(shell);
        }

        final String space() {
            return required(space, "SPACE");
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space());
        }
    }

    @Command(
            header = "Create a space, with you as its administrator.",
            description =
                    "Prints the recovery link once. With --json {\"event\":\"created\",\"id\",\"name\",\"recoveryLink\"}.",
            footer = "  starling space create family --name Ann")
    static final class Create extends Action {
        @Parameters(arity = "0..1", paramLabel = "SPACE", description = "The name of the space.")
        private @Nullable String space;

        @OptionTraits({})
        @Option(
                names = "--name",
                paramLabel = "NAME",
                order = 1,
                description = "Your name in the space. Default: your user name.")
        private @Nullable String name;

        Create(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            String title = required(space, "SPACE");
            String own = Objects.requireNonNullElse(name, shell().variable("USER"));
            if (own.isBlank()) {
                throw usage("specify your name in the space with --name; it must not be blank");
            }
            return List.of(title, own);
        }
    }

    @Command(
            header = "Invite a person, or another device of yours.",
            description =
                    "Prints a link, which any member or keeper redeems. With --json {\"event\":\"link\",\"id\",\"link\"}, or"
                            + " {\"event\":\"code\",\"id\",\"code\"} and then \"changed\".",
            footer = {
                "  starling space invite family Gran --role reader",
                "  starling space invite family --device --code"
            })
    static final class Invite extends InSpace {
        @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "The name that the guest gets.")
        private @Nullable String name;

        @OptionTraits({})
        @Option(
                names = "--role",
                paramLabel = "ROLE",
                order = 1,
                description = "The guest's role: reader, writer or administrator. Default: writer.")
        private @Nullable String role;

        @OptionTraits({})
        @Option(names = "--device", order = 2, description = "Invite another device of yours instead of a person.")
        private boolean device;

        @OptionTraits({})
        @Option(
                names = "--code",
                order = 3,
                description = "Print a short code, and wait for the guest. Both need the same seed.")
        private boolean code;

        @OptionTraits({})
        @Range(min = 1)
        @Option(
                names = "--uses",
                paramLabel = "N",
                order = 4,
                description = "How many guests can use the link. Default: 1.")
        private int uses = 1;

        @OptionTraits({})
        @Option(
                names = "--expires",
                paramLabel = "TIME",
                order = 5,
                converter = Durations.class,
                description = "How long it works. Default: 7d, or 10m for a code.")
        private @Nullable Duration expires;

        Invite(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            if (device && (name != null || role != null)) {
                throw usage("with --device, the guest gets your name and role; leave out NAME and --role");
            }
            if (code && uses > 1) {
                throw usage("a code works once; leave out --code or --uses");
            }
            return List.of(
                    space(),
                    device ? "" : required(name, "NAME, or the option --device"),
                    device ? "" : role(Objects.requireNonNullElse(role, "writer")),
                    String.valueOf(uses),
                    Objects.requireNonNullElse(expires, code ? Duration.ofMinutes(10) : Duration.ofDays(7))
                            .toString(),
                    String.valueOf(code));
        }
    }

    @Command(
            header = "End an invitation that is still open.",
            description = CHANGED,
            footer = "  starling space withdraw family Gran")
    static final class Withdraw extends InSpace {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "INVITATION",
                description = "The guest's name, or the beginning of the invitation's id.")
        private @Nullable String invitation;

        Withdraw(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space(), required(invitation, "INVITATION"));
        }
    }

    @Command(
            header = "Join a space with a link, a code or the recovery link.",
            description = "Waits a minute for a member, unless --timeout is given. With --json " + SUMMARY + ".",
            footer = {"  starling space join 7-guitarist-revenge", "  starling space join < link.txt"})
    static final class Join extends Action {
        @Parameters(
                arity = "0..1",
                paramLabel = "INVITATION",
                description = "A link or a code. Default: it is read from stdin, where other users cannot see it.")
        private @Nullable String invitation;

        @OptionTraits(OptionTrait.NAMES_CONTACTS)
        @Option(
                names = "--member",
                paramLabel = "PEER",
                order = 1,
                converter = NamedPeer.Converter.class,
                description =
                        "Also ask this member or keeper, as a contact, ticket, peer id or address; may be repeated.")
        private List<NamedPeer> members = new ArrayList<>();

        Join(Shell shell) {
            super(shell);
        }

        @Override
        Duration timeout() {
            return settings.explicitTimeout().orElse(Duration.ofMinutes(1));
        }

        @Override
        List<String> arguments(Console console) {
            List<String> all = new ArrayList<>();
            all.add(invitation == null || invitation.equals("-") ? readSecret("the link or the code") : invitation);
            members.forEach(member -> all.add(addressOf(member).toString()));
            return all;
        }
    }

    @Command(
            header = "List the spaces on this device, with their sizes.",
            description = "With --json " + SUMMARY + " for each.",
            footer = {"  starling space list", "  starling space list --seed"})
    static final class ListAll extends Action {
        @OptionTraits({})
        @Option(names = "--seed", order = 1, description = "List those that your running seed keeps.")
        private boolean seed;

        ListAll(Shell shell) {
            super(shell);
        }

        @Override
        boolean isForSeed() {
            return seed;
        }

        @Override
        List<String> arguments(Console console) {
            return List.of();
        }
    }

    @Command(
            header = "Show the members, their devices and the open invitations.",
            description = "A device is in step if it has stored all that this one has. With --json " + SUMMARY
                    + ", {\"event\":\"member\",\"id\",\"name\",\"role\",\"devices\":[{\"peerId\",\"self\",\"connected\",\"confirmed\"}]} and"
                    + " {\"event\":\"invitation\",\"id\",\"name\",\"role\",\"usesLeft\",\"expires\"}.",
            footer = "  starling space show family")
    static final class Show extends InSpace {
        Show(Shell shell) {
            super(shell);
        }
    }

    @Command(
            header = "Let a seed or another device store the space without a key.",
            description = "The keeper must admit you, as with 'starling seed --keep-allow PEER'. " + CHANGED,
            footer = {"  starling space add-keeper family 192.0.2.7:9001", "  starling space add-keeper family nas"})
    static final class AddKeeper extends InSpace {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "PEER",
                converter = NamedPeer.Converter.class,
                description = "A contact, a ticket, a peer id or an address.")
        private @Nullable NamedPeer keeper;

        AddKeeper(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            String space = space();
            NamedPeer peer = required(keeper, "PEER");
            return List.of(space, addressOf(peer).toString(), Contacts.isName(peer.label()) ? peer.label() : "keeper");
        }
    }

    @Command(
            header = "Change the role of a person.",
            description = CHANGED,
            footer = "  starling space role family Bob administrator")
    static final class SetRole extends InSpace {
        @Parameters(index = "1", arity = "0..1", paramLabel = "MEMBER", description = MEMBER)
        private @Nullable String member;

        @Parameters(
                index = "2",
                arity = "0..1",
                paramLabel = "ROLE",
                description = "The new role: reader, writer or administrator.")
        private @Nullable String role;

        SetRole(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space(), required(member, "MEMBER"), role(required(role, "ROLE")));
        }
    }

    @Command(
            header = "Change the name of a member.",
            description = CHANGED,
            footer = "  starling space rename family 3fa9 Robert")
    static final class Rename extends InSpace {
        @Parameters(index = "1", arity = "0..1", paramLabel = "MEMBER", description = MEMBER)
        private @Nullable String member;

        @Parameters(index = "2", arity = "0..1", paramLabel = "NAME", description = "The new name.")
        private @Nullable String name;

        Rename(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space(), required(member, "MEMBER"), required(name, "NAME"));
        }
    }

    @Command(
            header = "Remove a person, a keeper or one device, and replace the key.",
            description = "Its changes that this device has not received are withdrawn. " + CHANGED,
            footer = {"  starling space remove family Bob", "  starling space remove family 12D3KooWJx4v"})
    static final class Remove extends InSpace {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "MEMBER",
                description = "The member's name, or the beginning of its id or of a device's peer id.")
        private @Nullable String member;

        Remove(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space(), required(member, "MEMBER"));
        }
    }

    @Command(
            header = "Restore the withdrawn changes of a removed or demoted device.",
            description = "The device regains no right. " + CHANGED,
            footer = "  starling space restore family PEER-ID")
    static final class Restore extends InSpace {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "DEVICE",
                converter = DeviceConverter.class,
                description = "The device's whole peer id.")
        private @Nullable String device;

        Restore(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space(), required(device, "DEVICE"));
        }
    }

    @Command(
            header = "Undo the removals that a removed administrator has made.",
            description = "Reads the recovery link from stdin. " + CHANGED,
            footer = "  starling space uphold family PEER-ID < recovery.txt")
    static final class Uphold extends InSpace {
        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "DEVICE",
                converter = DeviceConverter.class,
                description = "The whole peer id of the stolen or cheating device.")
        private @Nullable String device;

        @OptionTraits({})
        @Option(
                names = "--remover",
                paramLabel = "PEER-ID",
                converter = DeviceConverter.class,
                order = 1,
                description = "The device that has removed it. Default: this one.")
        private String remover = "";

        Uphold(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space(), required(device, "DEVICE"), remover, readSecret("the recovery link"));
        }
    }

    @Command(
            header = "Erase deleted content on all devices now.",
            description = "Administrators' devices also do this by themselves when it frees enough space. " + CHANGED,
            footer = "  starling space compact family")
    static final class Compact extends InSpace {
        @OptionTraits({})
        @Option(
                names = "--discard-withdrawn",
                order = 1,
                description = "Also erase the withdrawn changes, so that they cannot be restored.")
        private boolean discard;

        Compact(Shell shell) {
            super(shell);
        }

        @Override
        List<String> arguments(Console console) {
            return List.of(space(), String.valueOf(discard));
        }
    }

    @Command(
            header = "Leave a space with all your devices, and delete it here.",
            description = "It is deleted only once another device has confirmed that. " + CHANGED,
            footer = "  starling space leave family")
    static final class Leave extends InSpace {
        Leave(Shell shell) {
            super(shell);
        }
    }

    @Command(
            header = "Delete this device's copy of a space.",
            description =
                    "The other devices keep theirs, and still list this one. With --json {\"event\":\"deleted\",\"id\"}.",
            footer = {"  starling space delete family", "  starling space delete 3fa9 --seed"})
    static final class Delete extends InSpace {
        @OptionTraits({})
        @Option(names = "--seed", order = 1, description = "Delete one that your running seed keeps.")
        private boolean seed;

        Delete(Shell shell) {
            super(shell);
        }

        @Override
        boolean isForSeed() {
            return seed;
        }

        @Override
        List<String> arguments(Console console) {
            String space = space();
            Prompts.warnBefore(shell(), console, "whatever only this device has of the space will be lost");
            return List.of(space);
        }
    }
}

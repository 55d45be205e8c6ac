package dev.starling.cli.transfer;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Range;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.cli.session.ProfileSession;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SizeText;
import dev.starling.node.host.OptionalParts;
import dev.starling.node.host.Registration;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.inbox.NewFiles;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FolderLocation;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Subscription;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code starling up --inbox}. */
public final class InboxOptions {
    private static final long DEFAULT_LIMIT_BYTES = 10L << 30;

    @Option(
            names = "--inbox",
            paramLabel = "DIR",
            order = 1,
            description = "Save the files that your contacts send with 'starling send --to' in this folder."
                    + " Default: files are not received.")
    private @Nullable Path folder;

    @OptionTraits(OptionTrait.RESTRICTS_INBOX)
    @Range(min = 1)
    @Option(
            names = "--inbox-limit",
            paramLabel = "SIZE",
            order = 2,
            converter = ByteSize.class,
            description = "Refuse files that would make the inbox larger than this. Default: 10GiB.")
    private long limitBytes = DEFAULT_LIMIT_BYTES;

    @OptionTraits({OptionTrait.RESTRICTS_INBOX, OptionTrait.NAMES_CONTACTS})
    @Option(
            names = "--inbox-allow",
            paramLabel = "NAME",
            order = 3,
            split = ",",
            description =
                    "Contact that may send files, or fleet:all for your fleet; may be repeated. Default: *, which is each contact from 'pair' or 'contacts add'.")
    private List<String> allowed = new ArrayList<>();

    public InboxOptions() {}

    /** Returns the configuration keys without which the inbox would accept more. */
    public static List<String> restrictingKeys() {
        return OptionTrait.RESTRICTS_INBOX.keysOf(CommandSpec.forAnnotatedObject(new InboxOptions()));
    }

    /** Returns the allow-list. An empty list in the configuration admits no peer. */
    public List<String> allowed(Configuration configuration) {
        return allowed.isEmpty() && !configuration.provides("--inbox-allow")
                ? List.of(TunnelDeclaration.ANY_CONTACT)
                : allowed;
    }

    public void check(CliCommand command) {
        for (String entry : allowed) {
            if (!Contacts.isName(entry)
                    && !List.of(TunnelDeclaration.ANY_CONTACT, TunnelDeclaration.FLEET)
                            .contains(entry)) {
                throw command.usage("--inbox-allow takes a contact's name, * or fleet:all, not \"" + entry + "\"");
            }
        }
        if (folder == null && ContactTarget.isTyped(command, "--inbox-limit")) {
            throw command.usage("--inbox-limit requires --inbox DIR");
        }
    }

    /**
     * Returns the part of {@code up} that receives files, if a folder is named.
     *
     * @param current receives the inbox when it opens, and an empty value when it closes
     */
    public Optional<OptionalParts.Part> part(
            CliCommand command,
            Console console,
            ProfileSession session,
            List<String> senders,
            Consumer<Optional<Inbox>> current) {
        return Optional.ofNullable(folder)
                .map(path -> new OptionalParts.Part("the inbox", List.of(path, limitBytes, senders), () -> {
                    UserFolders profile = UserFolders.required(command.shell().environment());
                    Path data = profile.data();
                    FolderLocation location = new FolderLocation(profile, "up.inbox", path);
                    location.requireDisk();
                    Inbox inbox = new Inbox(
                            session.world(),
                            data,
                            path,
                            limitBytes,
                            new Logged(session, console.json(), new NewFiles(data)));
                    location.remember(session.log()::note);
                    Subscription service = inbox.serveContacts(session, session::contacts, senders);
                    current.accept(Optional.of(inbox));
                    session.log()
                            .note("files from "
                                    + (senders.isEmpty()
                                            ? "no peer"
                                            : String.join(", ", senders)
                                                    .replace(TunnelDeclaration.ANY_CONTACT, "your contacts"))
                                    + " are saved in " + path + ", up to " + SizeText.of((double) limitBytes));
                    return Registration.of(service::drain, () -> {
                        service.close();
                        current.accept(Optional.empty());
                    });
                }));
    }

    /** Prints through the session's log, so that an output that is not read holds up no transfer. */
    private static final class Logged extends InboxReport {
        private final ProfileSession session;

        private final NewFiles arrivals;

        Logged(ProfileSession session, boolean json, NewFiles arrivals) {
            super(json);
            this.session = session;
            this.arrivals = arrivals;
        }

        @Override
        public void saved(Inbox.Arrival arrival) {
            OptionalParts.attempt(
                    () -> arrivals.add(new NewFiles.Entry(Instant.now(), arrival.sender(), arrival.path())),
                    reason -> note("'starling status' will not list this file: " + reason));
            super.saved(arrival);
        }

        @Override
        String nameOf(PeerId sender) {
            return session.contacts().nameOf(sender).orElseGet(sender::toString);
        }

        @Override
        void result(Supplier<JsonEvent> line, Supplier<String> text) {
            session.log().result(line, text);
        }

        @Override
        public void note(String sentence) {
            session.log().note(sentence);
        }
    }
}

package dev.starling.cli.transfer;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.session.ProfileSession;
import dev.starling.display.SizeText;
import dev.starling.encoding.PeerId;
import dev.starling.node.host.OptionalParts;
import dev.starling.node.host.Registration;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.profile.FolderLocation;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Subscription;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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

    @Option(
            names = "--inbox-limit",
            paramLabel = "SIZE",
            order = 2,
            converter = ByteSize.class,
            description = "Refuse files that would make the inbox larger than this. Default: 10GiB.")
    private long limitBytes = DEFAULT_LIMIT_BYTES;

    public InboxOptions() {}

    public void check(CliCommand command) {
        if (limitBytes <= 0) {
            throw command.usage("--inbox-limit must be more than 0, such as 10GiB");
        }
        if (folder == null && ContactTarget.isTyped(command, "--inbox-limit")) {
            throw command.usage("--inbox-limit requires --inbox DIR");
        }
    }

    /**
     * Returns the part of {@code up} that receives files from all contacts, if a folder is named.
     *
     * @param current receives the inbox when it opens, and an empty value when it closes
     */
    public Optional<OptionalParts.Part> part(
            CliCommand command, Console console, ProfileSession session, Consumer<Optional<Inbox>> current) {
        return Optional.ofNullable(folder)
                .map(path -> new OptionalParts.Part("the inbox", List.of(path, limitBytes), () -> {
                    UserFolders profile = UserFolders.required(command.shell().environment());
                    Path data = profile.data();
                    FolderLocation location = new FolderLocation(profile, "up.inbox", path);
                    location.requireDisk();
                    Inbox inbox =
                            new Inbox(session.world(), data, path, limitBytes, new Logged(session, console.json()));
                    location.remember(session.log()::note);
                    Subscription service = inbox.serveContacts(session, session::contacts);
                    current.accept(Optional.of(inbox));
                    session.log()
                            .note("files from your contacts are saved in " + path + ", up to "
                                    + SizeText.of((double) limitBytes));
                    return Registration.of(service::drain, () -> {
                        service.close();
                        current.accept(Optional.empty());
                    });
                }));
    }

    /** Prints through the session's log, so that an output that is not read holds up no transfer. */
    private static final class Logged extends InboxReport {
        private final ProfileSession session;

        Logged(ProfileSession session, boolean json) {
            super(json);
            this.session = session;
        }

        @Override
        String nameOf(PeerId sender) {
            return session.contacts().nameOf(sender).orElseGet(sender::toString);
        }

        @Override
        void result(Supplier<JsonLine> line, Supplier<String> text) {
            session.log().result(line, text);
        }

        @Override
        public void note(String sentence) {
            session.log().note(sentence);
        }
    }
}

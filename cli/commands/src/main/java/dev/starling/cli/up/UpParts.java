package dev.starling.cli.up;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.session.ProfileSession;
import dev.starling.node.chat.ChatService;
import dev.starling.node.host.OptionalParts;
import dev.starling.node.host.Registration;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.spaces.HeldSpaces;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists what {@code up} runs besides its tunnels. */
final class UpParts {
    private final CliCommand command;
    private final Console console;
    private final ProfileSession session;
    final HeldSpaces spaces;
    private @Nullable ChatService chats;
    private volatile Optional<Inbox> inbox = Optional.empty();

    UpParts(CliCommand command, Console console, ProfileSession session, HeldSpaces spaces) {
        this.spaces = spaces;
        this.command = command;
        this.console = console;
        this.session = session;
    }

    List<OptionalParts.Part> of(UpSettings settings) {
        List<OptionalParts.Part> parts = new ArrayList<>();
        List<String> allowed = settings.inbox().allowed(settings.configuration());
        session.process()
                .ifPresent(_ -> parts.add(new OptionalParts.Part("private chat", allowed, () -> serveChats(allowed))));
        if (!settings.hasInboxMistake()) {
            settings.inbox()
                    .part(command, console, session, allowed, open -> inbox = open)
                    .ifPresent(parts::add);
        }
        List<String> keptFor =
                settings.hasKeeperMistake() ? List.of() : settings.keeper().allowed();
        if (!keptFor.isEmpty() || spaces.mayExist()) {
            long limitBytes = settings.keeper().limitBytes();
            parts.add(new OptionalParts.Part("the spaces' replication", List.of(keptFor, limitBytes), () -> {
                spaces.keep(
                        peer -> TunnelDeclaration.rule(keptFor, session.contacts())
                                .test(peer),
                        limitBytes);
                return (Registration) () -> {};
            }));
        }
        return parts;
    }

    /** Returns the inbox while it is open. May be called from any thread. */
    Optional<Inbox> inbox() {
        return inbox;
    }

    /** The service ends with the session. */
    private synchronized Registration serveChats(List<String> allowed) {
        if (chats == null) {
            chats = ChatService.start(
                    session.world(),
                    UserFolders.required(command.shell().environment()).data(),
                    session,
                    session.peerId(),
                    session::contacts,
                    session.log()::note);
        }
        chats.alsoAdmit(allowed);
        return () -> {};
    }
}

package dev.starling.cli.up;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.session.ProfileSession;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.chat.ChatService;
import dev.starling.node.host.OptionalParts;
import dev.starling.node.host.Registration;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists what {@code up} runs besides its tunnels. */
final class UpParts {
    private final CliCommand command;
    private final Console console;
    private final ProfileSession session;
    private final List<Multiaddr> unbound;
    private volatile Optional<Inbox> inbox = Optional.empty();

    /** @param unbound the listen addresses with which the host could not start */
    UpParts(CliCommand command, Console console, ProfileSession session, List<Multiaddr> unbound) {
        this.command = command;
        this.console = console;
        this.session = session;
        this.unbound = unbound;
    }

    List<OptionalParts.Part> of(UpSettings settings) {
        List<OptionalParts.Part> parts = new ArrayList<>();
        unbound.forEach(address ->
                parts.add(new OptionalParts.Part("the listener at " + address, address, () -> listen(address))));
        session.process()
                .ifPresent(process -> parts.add(new OptionalParts.Part("private chat", process, this::serveChats)));
        if (!settings.hasInboxMistake()) {
            settings.inbox()
                    .part(command, console, session, open -> inbox = open)
                    .ifPresent(parts::add);
        }
        return parts;
    }

    /** Returns the inbox while it is open. May be called from any thread. */
    Optional<Inbox> inbox() {
        return inbox;
    }

    private Registration listen(Multiaddr address) {
        return ProtocolHost.of(session.ownHosts().getFirst().peer()).listen(address)::close;
    }

    /** The service ends with the session. */
    private Registration serveChats() {
        ChatService.start(
                session.world(),
                UserFolders.required(command.shell().environment()).data(),
                session,
                session.peerId(),
                session::contacts,
                session.log()::note);
        return () -> {};
    }
}

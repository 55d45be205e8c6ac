package dev.starling.cli.topic;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.PageHost;
import dev.starling.cli.frame.TerminalText;
import dev.starling.core.IpAddress;
import dev.starling.internal.transfer.web.MailboxWebServer;
import dev.starling.node.rooms.ChatFiles;
import dev.starling.peer.PeerException;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Mailboxes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Connects the file transfers of a chat with this machine and the terminal. Downloads go to the folder {@code into}. */
record ChatEnvironment(CommandEnvironment worlds, Console console, Path into) implements ChatFiles.Environment {
    @Override
    public ChatFiles.Target target(String name) {
        DownloadFolder named = DownloadFolder.of(into, name);
        DownloadFolder unused = named.exists() ? named.withUnusedName() : named;
        return new ChatFiles.Target(unused, unused.target().toString());
    }

    @Override
    public ChatFiles.MailboxEndpoint serve(Mailboxes mailboxes, String address) {
        try {
            MailboxWebServer server = MailboxWebServer.open(mailboxes, address, 0);
            return new ChatFiles.MailboxEndpoint(server.port(), server::close);
        } catch (IOException e) {
            throw new CommandFailed(
                    "cannot listen on " + address + ": " + e.getMessage() + "; check this machine's network");
        }
    }

    @Override
    public String urlHost(String address) {
        return PageHost.reachedAt(worlds, address).getFirst();
    }

    @Override
    public Optional<IpAddress> resolve(String host) {
        return worlds.lookUp(host);
    }

    @Override
    public void note(String message) {
        console.note(message);
    }

    @Override
    public void saved(String location, long bytes) {
        try {
            console.result(() -> new ReceivedEvent(location, bytes), () -> "saved: " + TerminalText.inline(location));
        } catch (CommandFailed unwritable) {
            throw new PeerException(PeerException.Code.STORAGE, String.valueOf(unwritable.getMessage()), unwritable);
        }
    }

    record ReceivedEvent(String path, long bytes) implements JsonEvent {}
}

package dev.starling.transfer;

import dev.starling.core.Env;
import dev.starling.peer.Peer;
import dev.starling.peer.Shelf;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LoopEnv;
import dev.starling.peer.link.TextServer;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.wormhole.mailbox.MailboxInput;
import dev.starling.wormhole.mailbox.MailboxLimits;
import dev.starling.wormhole.mailbox.MailboxOutput;
import dev.starling.wormhole.mailbox.MailboxServer;
import java.util.HashMap;
import java.util.Map;

/**
 * A magic-wormhole mailbox server that runs on a peer. A server such as {@code dev.starling.net.web.MailboxDoor} owns
 * the connections and passes their messages in. Waiting messages are persisted in the peer's store. This class is
 * thread-safe, and its methods do not block.
 */
public final class Mailboxes implements TextServer {
    /**
     * The delay before changes are persisted. A restart within it may lose the last messages, which Starling clients
     * detect and send again.
     */
    private static final long PERSIST_DELAY_NS = 200_000_000L;

    private static final String SHELF = "mailboxes";

    private final ProtocolHost host;
    private final MailboxServer server;
    private final Shelf shelf;
    private final LoopEnv<MailboxOutput> env;
    private final LinkLoop.Timer tickTimer;
    private final LinkLoop.Timer persistTimer;
    private final Map<Long, Visitor> visitors = new HashMap<>();
    private long numbers;
    private boolean changed;

    private Mailboxes(ProtocolHost host, MailboxLimits limits, String notice) {
        this.host = host;
        server = new MailboxServer(limits, notice);
        shelf = host.shelf(SHELF);
        env = new LoopEnv<>(host.home(), this::perform);
        tickTimer = host.home().timer(() -> handle(new MailboxInput.Tick()));
        persistTimer = host.home().timer(this::persist);
        host.home().execute(() -> {
            if (!server.restore(shelf.whole(), host.home().nowNs())) {
                host.count("mailboxes-unreadable");
            }
        });
    }

    /**
     * Starts a mailbox server.
     *
     * @param peer the peer whose event loop and store the server uses
     * @param limits the server's limits
     * @param notice a message of the day for every client, or an empty string
     */
    public static Mailboxes on(Peer peer, MailboxLimits limits, String notice) {
        return new Mailboxes(ProtocolHost.of(peer), limits, notice);
    }

    @Override
    public Visit enter(Visitor visitor) {
        ClientSession entered = new ClientSession(visitor);
        host.home().execute(entered::begin);
        return entered;
    }

    private final class ClientSession implements Visit {
        private final Visitor visitor;
        private long number;

        ClientSession(Visitor visitor) {
            this.visitor = visitor;
        }

        void begin() {
            number = numbers++;
            visitors.put(number, visitor);
            handle(new MailboxInput.Joined(number));
        }

        @Override
        public void said(String text) {
            host.home().execute(() -> handle(new MailboxInput.Said(number, text)));
        }

        @Override
        public void left() {
            host.home().execute(() -> {
                visitors.remove(number);
                handle(new MailboxInput.Left(number));
            });
        }
    }

    // ---- on the host's event loop

    private void handle(MailboxInput input) {
        server.handle(input, env.now());
        tickTimer.at(server.deadlineNs());
    }

    private void perform(MailboxOutput output) {
        switch (output) {
            case MailboxOutput.Send(long number, String text) -> {
                Visitor visitor = visitors.get(number);
                if (visitor != null) {
                    visitor.send(text);
                }
            }
            case MailboxOutput.Dismiss(long number, String reason) -> {
                Visitor visitor = visitors.get(number);
                if (visitor != null) {
                    visitor.dismiss(reason);
                }
            }
            case MailboxOutput.Changed change -> {
                if (!changed) {
                    changed = true;
                    persistTimer.at(host.home().nowNs() + PERSIST_DELAY_NS);
                }
            }
        }
    }

    private void persist() {
        changed = false;
        persistTimer.at(Env.NEVER);
        shelf.whole(server.snapshot());
    }
}

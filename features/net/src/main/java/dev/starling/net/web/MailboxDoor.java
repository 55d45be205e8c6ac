package dev.starling.net.web;

import dev.starling.transfer.Mailboxes;
import java.io.IOException;

/** @deprecated Use {@link MailboxWebServer}. */
@Deprecated
public final class MailboxDoor implements AutoCloseable {
    private final MailboxWebServer server;

    private MailboxDoor(MailboxWebServer server) {
        this.server = server;
    }

    public static MailboxDoor open(Mailboxes mailboxes, String host, int port) throws IOException {
        return new MailboxDoor(MailboxWebServer.open(mailboxes, host, port));
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.close();
    }
}

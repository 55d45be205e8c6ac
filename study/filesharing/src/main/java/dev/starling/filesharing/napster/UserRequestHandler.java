package dev.starling.filesharing.napster;

import dev.starling.core.Env;
import dev.starling.filesharing.napster.NapsterMessage.DownloadAccepted;
import dev.starling.filesharing.napster.NapsterMessage.NotAvailable;
import dev.starling.filesharing.napster.NapsterMessage.Other;
import dev.starling.filesharing.napster.NapsterMessage.Refused;
import dev.starling.filesharing.napster.NapsterMessage.Statistics;
import dev.starling.filesharing.napster.NapsterMessage.Tune;
import dev.starling.internal.core.overlay.OverlayOutput;

/**
 * Handles the client requests other than searches and ordinary downloads, such as browsing, private messages and user
 * lookups.
 */
final class UserRequestHandler {
    static final int NICK_CHECK = 7;
    static final int NICK_CHARS_MAX = 64;

    private static final int NICK_FREE = 8;
    private static final int NICK_TAKEN = 9;
    private static final int NICK_INVALID = 10;
    private static final int UNSHARE_ALL = 110;
    private static final int MESSAGE = 205;
    private static final int BROWSE = 211;
    private static final int BROWSE_RESULT = 212;
    private static final int BROWSE_END = 213;
    private static final int STATISTICS = 214;
    private static final int DOWNLOAD_BEGINS = 218;
    private static final int UPLOAD_ENDS = 221;
    private static final int PUSH = 500;
    private static final int PUSH_ACK = 501;
    private static final int LINK = 600;
    private static final int LINK_RESPONSE = 601;
    private static final int PING = 751;
    private static final int PONG = 752;

    private static final String UNKNOWN_USER = "no such user is logged in";

    private final FileIndex index;

    UserRequestHandler(FileIndex index) {
        this.index = index;
    }

    static boolean isNick(String nick) {
        return nick.length() <= NICK_CHARS_MAX && MessageFields.isWord(nick);
    }

    /** Returns the response to a nick check, which a client sends before its first login. */
    Other nickCheck(String nick) {
        if (!isNick(nick)) {
            return new Other(NICK_INVALID, "");
        }
        return new Other(index.user(nick) == null ? NICK_FREE : NICK_TAKEN, "");
    }

    void serve(FileIndex.User user, Other request, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        switch (request.type()) {
            case UNSHARE_ALL -> index.tunes(user).forEach(tune -> index.remove(user, tune.file()));
            case BROWSE -> browse(user, request.text(), env);
            case STATISTICS ->
                NapsterServer.send(user.peer, new Statistics(index.users(), index.files(), index.gigabytes()), env);
            case PUSH -> push(user, request.text(), env);
            case LINK -> {
                FileIndex.User other = index.user(request.text());
                if (other == null) {
                    refuse(user, UNKNOWN_USER, env);
                } else {
                    NapsterServer.send(
                            user.peer, new Other(LINK_RESPONSE, other.login.nick() + " " + other.login.link()), env);
                }
            }
            case MESSAGE, PING, PONG -> forward(user, request, env);
            default -> {
                // Transfer notifications need no response, and this server does not count transfers.
                if (request.type() < DOWNLOAD_BEGINS || request.type() > UPLOAD_ENDS) {
                    refuse(
                            user,
                            "message " + request.type() + " is unknown here, or its text is not as it should be",
                            env);
                }
            }
        }
    }

    private void browse(
            FileIndex.User user, String nick, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        FileIndex.User other = index.user(nick);
        if (other != null) {
            for (Tune tune : index.tunes(other)) {
                NapsterServer.send(user.peer, new Other(BROWSE_RESULT, nick + " " + NapsterCodec.text(tune)), env);
            }
        }
        NapsterServer.send(user.peer, new Other(BROWSE_END, nick), env);
    }

    /** Handles an alternate download request by asking the firewalled uploader to connect to the downloader. */
    private void push(FileIndex.User user, String text, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        String nick;
        String file;
        try {
            MessageFields in = MessageFields.of(text);
            nick = in.text();
            file = in.text();
        } catch (IllegalArgumentException e) {
            refuse(user, String.valueOf(e.getMessage()), env);
            return;
        }
        FileIndex.User owner = index.user(nick);
        if (owner == null || !owner.files.containsKey(file)) {
            NapsterServer.send(user.peer, new NotAvailable(nick, file), env);
        } else if (user.login.port() == 0) {
            refuse(user, "both clients are firewalled", env);
        } else {
            DownloadAccepted where = NapsterServer.accepted(user, file);
            NapsterServer.send(owner.peer, new Other(PUSH_ACK, NapsterCodec.text(where)), env);
        }
    }

    /** Forwards a message to the user named at the start of its text, replacing that nick with the sender's. */
    private void forward(
            FileIndex.User from, Other request, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        int blank = request.text().indexOf(' ');
        String nick = blank < 0 ? request.text() : request.text().substring(0, blank);
        String rest = blank < 0 ? "" : request.text().substring(blank);
        FileIndex.User to = index.user(nick);
        if (to == null) {
            refuse(from, UNKNOWN_USER, env);
        } else if (WireText.bytes(from.login.nick() + rest).length() > NapsterCodec.TEXT_BYTES_MAX) {
            refuse(from, "the message is too long", env);
        } else {
            NapsterServer.send(to.peer, new Other(request.type(), from.login.nick() + rest), env);
        }
    }

    private static void refuse(
            FileIndex.User user, String reason, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        NapsterServer.send(user.peer, new Refused(reason), env);
    }
}

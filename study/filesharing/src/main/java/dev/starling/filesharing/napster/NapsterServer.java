package dev.starling.filesharing.napster;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.filesharing.napster.NapsterMessage.Download;
import dev.starling.filesharing.napster.NapsterMessage.DownloadAccepted;
import dev.starling.filesharing.napster.NapsterMessage.Login;
import dev.starling.filesharing.napster.NapsterMessage.LoginAccepted;
import dev.starling.filesharing.napster.NapsterMessage.LoginError;
import dev.starling.filesharing.napster.NapsterMessage.NotAvailable;
import dev.starling.filesharing.napster.NapsterMessage.Refused;
import dev.starling.filesharing.napster.NapsterMessage.Result;
import dev.starling.filesharing.napster.NapsterMessage.Search;
import dev.starling.filesharing.napster.NapsterMessage.SearchEnd;
import dev.starling.filesharing.napster.NapsterMessage.Share;
import dev.starling.filesharing.napster.NapsterMessage.Statistics;
import dev.starling.filesharing.napster.NapsterMessage.Unshare;
import dev.starling.filesharing.napster.NapsterMessage.UploadAccepted;
import dev.starling.filesharing.napster.NapsterMessage.UploadAsked;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.util.ArrayDeque;
import java.util.function.IntFunction;

/** The state machine of a Napster index server. The package documentation describes the protocol. */
public final class NapsterServer
        implements Machine<OverlayInput<NapsterMessage, NapsterCommand>, OverlayOutput<NapsterMessage, NapsterEvent>> {
    /** The text of the error for a request that finds the queue full. The protocol has no error codes. */
    public static final String BUSY = "server busy";

    private static final String NO_DIGEST = "00000000000000000000000000000000";
    private static final int FILE_CHARS_MAX = 512;
    private static final int DIGEST_CHARS_MAX = 64;

    private record Request(int from, NapsterMessage message, long atNs) {}

    private final NapsterConfig config;
    private final IntFunction<IpAddress> addressOf;
    private final FileIndex index = new FileIndex();
    private final UserRequestHandler requests = new UserRequestHandler(index);
    private final ArrayDeque<Request> queue = new ArrayDeque<>();
    /** The time at which the request at the head of the queue completes. */
    private long headDoneNs = Env.NEVER;

    private long refused;

    /**
     * Creates a server without users.
     *
     * @param addressOf maps a peer to the source address of its connection
     */
    public NapsterServer(NapsterConfig config, IntFunction<IpAddress> addressOf) {
        this.config = config;
        this.addressOf = addressOf;
    }

    /** Returns the number of indexed files. */
    public int files() {
        return index.files();
    }

    /** Returns the number of queued requests. */
    public int queued() {
        return queue.size();
    }

    /** Returns the number of requests that were refused because the queue was full. */
    public long refused() {
        return refused;
    }

    @Override
    public long deadlineNs() {
        return headDoneNs;
    }

    @Override
    public void handle(
            OverlayInput<NapsterMessage, NapsterCommand> input,
            Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        switch (input) {
            case OverlayInput.Received<NapsterMessage, NapsterCommand> in ->
                received(new Request(in.from(), in.message(), env.nowNs()), env);
            case OverlayInput.Tick<NapsterMessage, NapsterCommand> in -> serveDue(env);
            case OverlayInput.LinkDown<NapsterMessage, NapsterCommand> in -> index.removeUser(in.peer());
            case OverlayInput.LinkUp<NapsterMessage, NapsterCommand> in -> {}
            case OverlayInput.Command<NapsterMessage, NapsterCommand> in ->
                throw new IllegalArgumentException("a Napster server accepts no commands");
        }
    }

    private void received(Request request, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        if (config.serviceTime().isZero()) {
            serve(request, env);
        } else if (queue.size() >= config.queueMax()) {
            refused++;
            send(request.from(), new Refused(BUSY), env);
        } else {
            queue.add(request);
            if (queue.size() == 1) {
                headDoneNs = env.nowNs() + config.serviceTime().toNanos();
            }
        }
    }

    /**
     * Processes all due requests. Several can be due at once if the service time is shorter than the clock resolution.
     */
    private void serveDue(Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        while (env.nowNs() >= headDoneNs) {
            Request done = queue.remove();
            headDoneNs = queue.isEmpty()
                    ? Env.NEVER
                    : headDoneNs + config.serviceTime().toNanos();
            serve(done, env);
            env.out(new OverlayOutput.Notify<>(new NapsterEvent.Served(env.nowNs() - done.atNs(), queue.size())));
        }
    }

    private void serve(Request request, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        int from = request.from();
        FileIndex.User user = index.user(from);
        if (request.message() instanceof Login login) {
            login(from, login, env);
            return;
        }
        if (request.message() instanceof NapsterMessage.Other check && check.type() == UserRequestHandler.NICK_CHECK) {
            send(from, requests.nickCheck(check.text()), env);
            return;
        }
        if (user == null) {
            send(from, new LoginError("login first"), env);
            return;
        }
        switch (request.message()) {
            case Share m -> {
                if (!isEncodable(m.tune())) {
                    send(from, new Refused("invalid file name or digest"), env);
                } else if (user.files.size() < config.filesPerUserMax()) {
                    index.add(user, m.tune());
                } else {
                    send(from, new Refused("you share " + config.filesPerUserMax() + " files already"), env);
                }
            }
            case Unshare m -> index.remove(user, m.file());
            case Search m -> {
                for (Result result : index.find(m, Math.min(config.resultsMax(), m.resultsMax()))) {
                    send(from, result, env);
                }
                send(from, new SearchEnd(), env);
            }
            case Download m -> download(user, m, env);
            case UploadAccepted m -> accepted(user, m, env);
            case Login m -> throw new IllegalStateException("a login should have been handled earlier");
            case LoginError m -> refuseUnknown(from, env);
            case LoginAccepted m -> refuseUnknown(from, env);
            case Result m -> refuseUnknown(from, env);
            case SearchEnd m -> refuseUnknown(from, env);
            case DownloadAccepted m -> refuseUnknown(from, env);
            case NotAvailable m -> refuseUnknown(from, env);
            case Statistics m -> send(from, new Statistics(index.users(), index.files(), index.gigabytes()), env);
            case Refused m -> refuseUnknown(from, env);
            case UploadAsked m -> refuseUnknown(from, env);
            case NapsterMessage.Other m -> requests.serve(user, m, env);
        }
    }

    /** Returns whether the responses that mention this file can be encoded. */
    private static boolean isEncodable(NapsterMessage.Tune tune) {
        return tune.file().length() <= FILE_CHARS_MAX
                && !tune.file().contains("\"")
                && tune.md5().length() <= DIGEST_CHARS_MAX
                && MessageFields.isWord(tune.md5());
    }

    private void login(int from, Login login, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        if (!UserRequestHandler.isNick(login.nick())) {
            send(
                    from,
                    new LoginError("nicks have up to " + UserRequestHandler.NICK_CHARS_MAX + " letters and no blanks"),
                    env);
        } else if (index.users() >= config.usersMax()) {
            send(from, new LoginError("the server is full"), env);
        } else if (index.addUser(from, login, addressOf.apply(from))) {
            send(from, new LoginAccepted("anon@starling"), env);
        } else {
            send(from, new LoginError("that nick is already logged in"), env);
        }
    }

    private void download(
            FileIndex.User downloader, Download wanted, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        FileIndex.User owner = index.user(wanted.nick());
        if (owner == null || !owner.files.containsKey(wanted.file())) {
            send(downloader.peer, new NotAvailable(wanted.nick(), wanted.file()), env);
        } else if (owner.login.port() == 0) {
            // The uploader is firewalled, so the downloader must send an alternate download request.
            send(downloader.peer, accepted(owner, wanted.file()), env);
        } else {
            send(owner.peer, new UploadAsked(downloader.login.nick(), wanted.file(), downloader.login.link()), env);
        }
    }

    private void accepted(
            FileIndex.User owner, UploadAccepted given, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        FileIndex.User downloader = index.user(given.nick());
        if (downloader != null) {
            send(downloader.peer, accepted(owner, given.file()), env);
        }
    }

    static DownloadAccepted accepted(FileIndex.User owner, String file) {
        return new DownloadAccepted(
                owner.login.nick(), owner.ip, owner.login.port(), file, NO_DIGEST, owner.login.link());
    }

    private static void refuseUnknown(int from, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        send(from, new Refused("unknown command"), env);
    }

    static void send(int to, NapsterMessage message, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        env.out(new OverlayOutput.Send<>(to, message));
    }
}

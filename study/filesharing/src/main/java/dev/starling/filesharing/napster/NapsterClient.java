package dev.starling.filesharing.napster;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.filesharing.napster.NapsterMessage.Result;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state machine of a Napster client. It depends entirely on its one server, as the original did. */
public final class NapsterClient
        implements Machine<OverlayInput<NapsterMessage, NapsterCommand>, OverlayOutput<NapsterMessage, NapsterEvent>> {
    /** The timeout of a search. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The maximum number of results that the client requests and accepts for one search. */
    public static final int RESULTS_MAX = 100;

    private final int server;
    private boolean up = true;
    private @Nullable String searching;
    private long searchStartNs;
    private long deadlineNs = Env.NEVER;
    private List<Result> results = new ArrayList<>();

    /**
     * Creates a client.
     *
     * @param server the peer number of the server
     */
    public NapsterClient(int server) {
        this.server = server;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(
            OverlayInput<NapsterMessage, NapsterCommand> input,
            Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        switch (input) {
            case OverlayInput.Received<NapsterMessage, NapsterCommand> in -> {
                if (in.from() == server) {
                    received(in.message(), env);
                }
            }
            case OverlayInput.Command<NapsterMessage, NapsterCommand> in -> command(in.command(), env);
            case OverlayInput.LinkUp<NapsterMessage, NapsterCommand> in -> up |= in.peer() == server;
            case OverlayInput.LinkDown<NapsterMessage, NapsterCommand> in -> {
                if (in.peer() == server) {
                    up = false;
                    failSearch("the connection to the server is lost", env);
                }
            }
            case OverlayInput.Tick<NapsterMessage, NapsterCommand> in -> {
                if (env.nowNs() >= deadlineNs) {
                    failSearch("no response within " + TIMEOUT.toSeconds() + " s", env);
                }
            }
        }
    }

    private void command(NapsterCommand command, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        if (!up) {
            emit(new NapsterEvent.Failed(subject(command), "the connection to the server is lost"), env);
            return;
        }
        switch (command) {
            case NapsterCommand.Enter c -> send(c.login(), env);
            case NapsterCommand.Offer c -> send(new NapsterMessage.Share(c.tune()), env);
            case NapsterCommand.Find c -> {
                if (searching != null) {
                    emit(new NapsterEvent.Failed(c.words(), "another search is in progress"), env);
                    return;
                }
                searching = c.words();
                searchStartNs = env.nowNs();
                deadlineNs = searchStartNs + TIMEOUT.toNanos();
                results = new ArrayList<>();
                send(new NapsterMessage.Search(c.words(), RESULTS_MAX, List.of()), env);
            }
            case NapsterCommand.Fetch c -> send(new NapsterMessage.Download(c.nick(), c.file()), env);
        }
    }

    private static String subject(NapsterCommand command) {
        return switch (command) {
            case NapsterCommand.Enter c -> "login";
            case NapsterCommand.Offer c -> c.tune().file();
            case NapsterCommand.Find c -> c.words();
            case NapsterCommand.Fetch c -> c.file();
        };
    }

    private void received(NapsterMessage message, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        switch (message) {
            case NapsterMessage.LoginAccepted m -> emit(new NapsterEvent.LoggedIn(), env);
            case NapsterMessage.LoginError m -> emit(new NapsterEvent.Failed("login", m.text()), env);
            case Result m -> {
                if (searching != null && results.size() < RESULTS_MAX) {
                    results.add(m);
                }
            }
            case NapsterMessage.SearchEnd m -> {
                if (searching != null) {
                    String words = searching;
                    searching = null;
                    deadlineNs = Env.NEVER;
                    emit(new NapsterEvent.Found(words, List.copyOf(results), env.nowNs() - searchStartNs), env);
                }
            }
            case NapsterMessage.DownloadAccepted m -> emit(new NapsterEvent.Accepted(m), env);
            case NapsterMessage.NotAvailable m -> emit(new NapsterEvent.Failed(m.file(), "not available"), env);
            case NapsterMessage.UploadAsked m -> {
                send(new NapsterMessage.UploadAccepted(m.nick(), m.file()), env);
                emit(new NapsterEvent.Wanted(m.nick(), m.file()), env);
            }
            // During a search, an error from the server refers to that search.
            case NapsterMessage.Refused m -> failSearch(m.text(), env);
            case NapsterMessage.Statistics m -> {}
            case NapsterMessage.Login m -> {}
            case NapsterMessage.Share m -> {}
            case NapsterMessage.Unshare m -> {}
            case NapsterMessage.Search m -> {}
            case NapsterMessage.Download m -> {}
            case NapsterMessage.UploadAccepted m -> {}
            case NapsterMessage.Other m -> {}
        }
    }

    private void failSearch(String reason, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        deadlineNs = Env.NEVER;
        if (searching != null) {
            String words = searching;
            searching = null;
            emit(new NapsterEvent.Failed(words, reason), env);
        }
    }

    private void send(NapsterMessage message, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        env.out(new OverlayOutput.Send<>(server, message));
    }

    private static void emit(NapsterEvent event, Env<? super OverlayOutput<NapsterMessage, NapsterEvent>> env) {
        env.out(new OverlayOutput.Notify<>(event));
    }
}

package dev.starling.cli.torrent;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.core.Endpoint;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.programs.bittorrent.TorrentClient;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Says why nothing comes, while somebody waits for it: who gave wrong pieces, and that nobody is found, with what trackers say. */
final class SwarmNotes implements AutoCloseable {
    private static final long EVERY_MS = 500;
    /** Trackers and the distributed table take seconds to answer. */
    private static final int ALONE_MAX = 20;

    private final Shell shell;
    private final Console console;
    private final TorrentClient client;
    private final Torrent torrent;
    private final Thread watching;
    private final Set<Endpoint> banned = new HashSet<>();
    private int alone;

    private SwarmNotes(Shell shell, Console console, TorrentClient client, Torrent torrent) {
        this.shell = shell;
        this.console = console;
        this.client = client;
        this.torrent = torrent;
        watching = Thread.ofVirtual().name("notes").start(this::watch);
    }

    static SwarmNotes begin(Shell shell, Console console, TorrentClient client, Torrent torrent) {
        return new SwarmNotes(shell, console, client, torrent);
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(EVERY_MS);
                look(torrent.progress());
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private void nameBanned(Torrent.Progress now) {
        for (Endpoint one : now.banned()) {
            if (banned.add(one)) {
                say(one + " gave wrong pieces, and is not talked to any more");
            }
        }
    }

    private void look(Torrent.Progress now) {
        nameBanned(now);
        alone = now.state().peers() > 0 ? 0 : alone + 1;
        if (alone == ALONE_MAX) {
            say("nobody who has it is found so far; looking further, until Ctrl-C");
            for (Map.Entry<String, String> problem : client.trackerProblems().entrySet()) {
                say("tracker " + TerminalText.inline(problem.getKey()) + ": "
                        + TerminalText.inline(problem.getValue()));
            }
        }
    }

    private void say(String sentence) {
        if (shell.errIsTerminal()) {
            Console.write(shell, Progress.CLEAR);
        }
        console.note(sentence);
    }

    @Override
    public void close() {
        watching.interrupt();
        try {
            watching.join();
            nameBanned(torrent.progress());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

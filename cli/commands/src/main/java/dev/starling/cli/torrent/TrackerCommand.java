package dev.starling.cli.torrent;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.client.TrackerServer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling tracker}. */
@Command(
        header = "Run a BitTorrent tracker, through which peers find each other.",
        description = {
            "Serves any torrent over HTTP (at /announce) and UDP, on one port. It stores only addresses, and drops a peer"
                    + " that has not announced for half an hour.",
            "",
            "With --json {\"event\":\"listening\",\"http\",\"udp\"}."
        },
        footer = {"  starling tracker", "  starling tracker --listen 192.0.2.7:6969 --json"})
public final class TrackerCommand extends CliCommand {
    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            order = 1,
            description = "Address to listen on, for HTTP and UDP. Default: 0.0.0.0:6969.")
    private String listen = "0.0.0.0:6969";

    public TrackerCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        endpoint();
    }

    private Endpoint endpoint() {
        try {
            return Endpoint.parse(listen);
        } catch (IllegalArgumentException e) {
            throw usage("--listen: " + e.getMessage());
        }
    }

    @Override
    public int run(Console console) {
        Endpoint wanted = endpoint();
        StopSignal stop = shell().handleSignals();
        try (World world = shell().worlds().open(console::note);
                TrackerServer server = TrackerServer.open(world, wanted)) {
            String at = server.listenAddress().toString();
            console.result(
                    () -> JsonLine.event("listening")
                            .with("http", "http://" + at + "/announce")
                            .with("udp", "udp://" + at),
                    () -> "http://" + at + "/announce\nudp://" + at);
            try {
                stop.await();
            } finally {
                console.note(server.status());
            }
            return ExitCode.DONE;
        } catch (PeerException e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }
}

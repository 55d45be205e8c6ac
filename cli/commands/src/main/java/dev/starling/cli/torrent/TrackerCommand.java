package dev.starling.cli.torrent;

import dev.starling.cli.frame.Audited;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Parser;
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
            converter = EndpointConverter.class,
            description = "Address to listen on, for HTTP and UDP. Default: 0.0.0.0:6969.")
    private Endpoint listen = Endpoint.parse("0.0.0.0:6969");

    public TrackerCommand(Shell shell) {
        super(shell);
    }

    static final class EndpointConverter implements Parser<Endpoint>, Audited {
        @Override
        public Endpoint read(String text) {
            return Endpoint.parse(text);
        }
    }

    @Override
    public int run(Console console) {

        StopSignal stop = shell().handleSignals();
        try (World world = shell().worlds().open(console::note);
                TrackerServer server = TrackerServer.open(world, listen)) {
            String at = server.listenAddress().toString();
            console.result(
                    () -> new ListeningEvent("http://" + at + "/announce", "udp://" + at),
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

    record ListeningEvent(String http, String udp) implements JsonEvent {}
}

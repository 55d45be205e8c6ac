package dev.starling.cli.seed;

import dev.starling.admission.Refusal;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.WebServer;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.TransitRelay;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a seed's mailbox server and transit relay, which {@code send} and {@code get} use. */
final class WormholeOptions {
    /** The default ports are those of magic-wormhole's servers. */
    private static final String MAILBOX_PORT = "4000";

    private static final String TRANSIT_PORT = "4001";
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--mailbox",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = MAILBOX_PORT,
            order = 24,
            description =
                    "Also run a magic-wormhole mailbox server, through which senders and receivers of files find each other; they name it with --relay-url. Default port: "
                            + MAILBOX_PORT + ".")
    private @Nullable Integer mailbox;

    @Option(
            names = "--transit",
            paramLabel = "PORT",
            arity = "0..1",
            fallbackValue = TRANSIT_PORT,
            order = 24,
            description =
                    "Also run a transit relay, which forwards the data of 'starling send' if the two sides cannot connect directly; --relay-rate limits its bandwidth. Default port: "
                            + TRANSIT_PORT + ".")
    private @Nullable Integer transit;

    WormholeOptions() {}

    /** Validates the port numbers. */
    void check(CliCommand command) {
        checkPort(command, "--mailbox", mailbox);
        checkPort(command, "--transit", transit);
    }

    private static void checkPort(CliCommand command, String option, @Nullable Integer port) {
        if (port != null && (port < 0 || port > PORT_MAX)) {
            throw command.usage("the port of " + option + " must be from 0 to " + PORT_MAX + ", not " + port
                    + "; 0 picks a free port");
        }
    }

    boolean hasMailbox() {
        return mailbox != null;
    }

    boolean relays() {
        return transit != null;
    }

    void enable() {
        mailbox = mailbox == null ? Integer.valueOf(MAILBOX_PORT) : mailbox;
        transit = transit == null ? Integer.valueOf(TRANSIT_PORT) : transit;
    }

    /** The running servers and their endpoints. */
    record RunningServers(
            Optional<Endpoint> mailbox,
            Optional<Endpoint> transit,
            Optional<WebServer> server,
            Optional<Mailboxes> mailboxes,
            Optional<TransitRelay> relay)
            implements AutoCloseable {
        void json(JsonLine line) {
            mailbox.ifPresent(at -> line.with("mailbox", "ws://" + at + "/v1"));
            transit.ifPresent(at -> line.with("transit", "tcp:" + at));
        }

        String text() {
            String options =
                    mailbox.map(at -> " --relay-url ws://" + at + "/v1").orElse("")
                            + transit.map(at -> " --transit-helper tcp:" + at).orElse("");
            return options.isEmpty() ? "" : "\nsend files with: starling send FILE" + options;
        }

        @Override
        public void close() {
            server.ifPresent(WebServer::close);
            relay.ifPresent(TransitRelay::close);
        }
    }

    /**
     * Starts the enabled servers.
     *
     * @param shown the address to print, because {@code listen} may be a wildcard
     */
    RunningServers serve(
            CliCommand command,
            Peer peer,
            Endpoint listen,
            Endpoint shown,
            ServiceSettings settings,
            Consumer<Refusal> refusals) {
        Optional<TransitRelay> relay = Optional.ofNullable(transit)
                .map(port -> startTransit(
                        peer,
                        new Endpoint(listen.ip(), port),
                        settings.transit().orElseThrow()));
        relay.ifPresent(started -> started.onRefusal(refusals));
        Optional<Mailboxes> mailboxes = settings.mailbox().map(wanted -> {
            Mailboxes created = Mailboxes.on(peer, wanted.limits(), "");
            created.configure(wanted.limits(), wanted.connections(), wanted.policy());
            created.onRefusal(refusals);
            return created;
        });
        Optional<WebServer> server = Optional.ofNullable(mailbox)
                .map(port -> command.shell()
                        .worlds()
                        .startServer(mailboxes.orElseThrow(), listen.ip().toString(), port));
        return new RunningServers(
                server.map(open -> new Endpoint(shown.ip(), open.port())),
                relay.flatMap(open -> open.addresses().getFirst().endpoint())
                        .map(at -> new Endpoint(shown.ip(), at.port())),
                server,
                mailboxes,
                relay);
    }

    private static TransitRelay startTransit(Peer peer, Endpoint at, TransitRelay.Settings settings) {
        try {
            return TransitRelay.on(peer, Multiaddr.of(at, "tcp"), settings);
        } catch (PeerException e) {
            throw new CommandFailed("cannot start the transit relay on " + at + ": " + e.getMessage()
                    + "; choose another port with --transit PORT");
        }
    }
}

package dev.starling.cli.seed;

import dev.starling.cli.frame.CliCommand;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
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

    void apply(SeedOptions seed) {
        if (mailbox != null) {
            seed.port(SeedService.MAILBOX, mailbox);
        }
        if (transit != null) {
            seed.port(SeedService.TRANSIT, transit);
        }
    }
}

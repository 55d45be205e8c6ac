package dev.starling.cli.seed;

import dev.starling.cli.address.PortConverter;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a seed's mailbox server and transit relay, which {@code send} and {@code get} use. */
final class WormholeOptions {
    /** The default ports are those of magic-wormhole's servers. */
    private static final String MAILBOX_PORT = "4000";

    private static final String TRANSIT_PORT = "4001";

    @Option(
            names = "--mailbox",
            paramLabel = "PORT",
            converter = PortConverter.class,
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
            converter = PortConverter.class,
            arity = "0..1",
            fallbackValue = TRANSIT_PORT,
            order = 24,
            description =
                    "Also run a transit relay, which forwards the data of 'starling send' if the two sides cannot connect directly; --relay-rate limits its bandwidth. Default port: "
                            + TRANSIT_PORT + ".")
    private @Nullable Integer transit;

    WormholeOptions() {}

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

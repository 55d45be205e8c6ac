package dev.starling.cli.seed;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Range;
import dev.starling.cli.profile.OptionTrait;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.config.SwarmConfig;
import dev.starling.seed.SeedOptions;
import dev.starling.seed.SeedService;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a seed's libp2p circuit relay. */
final class RelayOptions {
    /** The default number of reservations, and of connected peers. */
    static final int PEERS = SeedOptions.RELAY_LIMITS.reservations();

    private static final int CONNECTIONS_MIN = 64;
    private static final int CONNECTIONS_MAX = 131_072;

    @Option(
            names = "--relay",
            order = 20,
            description =
                    "Also run a libp2p circuit relay (v2), which forwards connections to peers behind NATs and helps a topic's subscribers to find each other. It listens on TCP at the port of --listen, and on QUIC (see --relay-quic).")
    private boolean relay;

    @OptionTraits(OptionTrait.RELOADABLE)
    @Range(min = 1024, max = 1L << 32)
    @Option(
            names = "--relay-rate",
            paramLabel = "BYTES",
            order = 21,
            converter = ByteSize.class,
            description =
                    "Bandwidth limit per user for --relay, --turn and --transit, in bytes per second. Default: 1MiB.")
    private @Nullable Long rate;

    @Option(
            names = "--relay-quic",
            paramLabel = "PORT",
            converter = PortConverter.OrOff.class,
            order = 21,
            description = "UDP port on which --relay accepts QUIC, or off. Default: the port of --listen plus 1000.")
    private @Nullable Integer quic;

    @OptionTraits({})
    @Range(min = CONNECTIONS_MIN, max = CONNECTIONS_MAX)
    @Option(
            names = "--relay-max-connections",
            paramLabel = "N",
            order = 22,
            description =
                    "Maximum number of simultaneous libp2p connections to the seed, from which the limits on handshakes and addresses follow. Default: 4096, or twice a higher --relay-max-reservations.")
    private @Nullable Integer connections;

    RelayOptions() {}

    /** Validates the options' ranges and combinations. */
    void check(CliCommand command, boolean turn) {
        if (rate != null && !relay && !turn) {
            throw command.usage(
                    "--relay-rate requires --relay, --turn or --transit; add one of them, or remove --relay-rate");
        }
    }

    /** Validates the options of the relay's listeners, after {@code --all} has been applied. */
    void checkListeners(CliCommand command) {
        if (quic != null && !relay) {
            throw command.usage("--relay-quic requires --relay or --all; add one of them, or remove --relay-quic");
        }
        if (connections != null && !relay) {
            throw command.usage(
                    "--relay-max-connections requires --relay or --all; add one of them, or remove --relay-max-connections");
        }
    }

    boolean enabled() {
        return relay;
    }

    void enable() {
        relay = true;
    }

    long bytesPerSecond() {
        return rate == null ? SeedOptions.USER_BYTES_PER_SECOND : rate;
    }

    void apply(SeedOptions seed) {
        seed.service(SeedService.QUIC, !Objects.equals(quic, PortConverter.OFF));
        if (quic != null && quic != PortConverter.OFF) {
            seed.port(SeedService.QUIC, quic);
        }
        if (connections != null) {
            SwarmConfig limits = SwarmConfig.ofMany(connections);
            seed.peer(peer -> peer.swarm(before -> limits));
        }
    }
}

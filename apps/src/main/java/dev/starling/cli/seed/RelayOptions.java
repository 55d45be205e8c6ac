package dev.starling.cli.seed;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerOptions;
import dev.starling.reach.RelayService;
import dev.starling.rendezvous.RendezvousLimits;
import dev.starling.swarm.SwarmConfig;
import dev.starling.topics.RendezvousPoint;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a seed's libp2p circuit relay. */
final class RelayOptions {
    /** The maximum number of connected peers. Each takes about 50 KiB. */
    static final int PEERS = 4096;

    private static final long RATE = 1 << 20;

    @Option(
            names = "--relay",
            order = 20,
            description =
                    "Also relay libp2p connections to hosts behind NATs (circuit relay v2), and introduce peers of the same topic."
                            + " Uses TCP with the port number of --listen. Peers pass the printed address to --bootstrap.")
    private boolean relay;

    @Option(
            names = "--relay-rate",
            paramLabel = "BYTES",
            order = 21,
            converter = ByteSize.class,
            description =
                    "Bandwidth limit per user for --relay, --turn and --transit, in bytes per second. Default: 1MiB.")
    private @Nullable Long rate;

    RelayOptions() {}

    /** Validates the options' ranges and combinations. */
    void check(CliCommand command, boolean turn) {
        if (rate != null && !relay && !turn) {
            throw command.usage(
                    "--relay-rate requires --relay, --turn or --transit; add one of them, or remove --relay-rate");
        }
        if (rate != null && (rate < 1024 || rate > 1L << 32)) {
            throw command.usage("--relay-rate must be from 1KiB to 4GiB per second, not " + rate + " bytes");
        }
    }

    boolean enabled() {
        return relay;
    }

    void enable() {
        relay = true;
    }

    long bytesPerSecond() {
        return rate == null ? RATE : rate;
    }

    /**
     * Creates the relay.
     *
     * @param stun the STUN endpoints to advertise; may be empty
     */
    static RelayService create(ServiceSettings.Relay settings, List<Endpoint> stun) {
        RelayService service = new RelayService(settings.limits(), ports(stun));
        service.configure(settings.limits(), settings.policy());
        return service;
    }

    /** Adds the relay and the rendezvous point to a peer. */
    static void apply(PeerOptions options, Endpoint listen, RelayService service) {
        options.listen(Multiaddr.of(listen, "tcp").toString())
                .swarm(before -> SwarmConfig.ofMany(PEERS))
                .protocol(service)
                .protocol(new RendezvousPoint(RendezvousLimits.DEFAULT));
    }

    /** Returns the STUN ports of the first address, or an empty list if the system chooses them. */
    private static List<Integer> ports(List<Endpoint> stun) {
        List<Integer> ports = stun.stream().limit(2).map(Endpoint::port).toList();
        return ports.contains(0) ? List.of() : ports;
    }
}

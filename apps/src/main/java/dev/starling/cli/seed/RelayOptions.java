package dev.starling.cli.seed;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.listen.OptionalListeners;
import dev.starling.reach.RelayService;
import dev.starling.rendezvous.RendezvousLimits;
import dev.starling.swarm.SwarmConfig;
import dev.starling.topics.RendezvousPoint;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a seed's libp2p circuit relay. */
final class RelayOptions {
    /** The default number of reservations, and of connected peers. */
    static final int PEERS = 4096;

    private static final long RATE = 1 << 20;

    /** SRP has the UDP port of {@code --listen}, and the next ones are usual for further seeds on one machine. */
    private static final int QUIC_PORT_OFFSET = 1000;

    private static final int PORT_MAX = 65_535;
    private static final String OFF = "off";

    @Option(
            names = "--relay",
            order = 20,
            description =
                    "Also run a libp2p circuit relay (v2), which forwards connections to peers behind NATs and helps a topic's subscribers to find each other. It listens on TCP at the port of --listen, and on QUIC (see --relay-quic).")
    private boolean relay;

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
            order = 21,
            description = "UDP port on which --relay accepts QUIC, or off. Default: the port of --listen plus "
                    + QUIC_PORT_OFFSET + ".")
    private @Nullable String quic;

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

    /** Validates {@code --relay-quic}, after {@code --all} has been applied. */
    void checkQuic(CliCommand command) {
        if (quic == null) {
            return;
        }
        if (!relay) {
            throw command.usage("--relay-quic requires --relay or --all; add one of them, or remove --relay-quic");
        }
        if (!quic.equals(OFF) && !(quic.matches("[0-9]{1,5}") && Integer.parseInt(quic) <= PORT_MAX)) {
            throw command.usage("--relay-quic takes a port from 0 to " + PORT_MAX + ", or off, not \"" + quic + "\"");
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

    /** Adds the relay and the rendezvous point to a peer. A large relay gets room for as many callers as reservations. */
    void apply(PeerOptions options, Endpoint listen, RelayService service, int reservations, Console console) {
        List<Multiaddr> optional = OFF.equals(quic)
                ? OptionalListeners.ipv6Beside(listen)
                : OptionalListeners.beside(listen, quic == null ? quicPort(listen.port()) : Integer.parseInt(quic));
        options.listen(Multiaddr.of(listen, "tcp").toString())
                .protocol(new OptionalListeners(optional, console::note))
                .swarm(before -> SwarmConfig.ofMany(reservations > PEERS ? 2 * reservations : PEERS))
                .protocol(service)
                .protocol(new RendezvousPoint(RendezvousLimits.DEFAULT));
    }

    /** Returns the default port for QUIC. It is fixed, so that firewall rules and stateless resets work after a restart. */
    private static int quicPort(int listenPort) {
        if (listenPort == 0) {
            return 0;
        }
        return listenPort + (listenPort + QUIC_PORT_OFFSET <= PORT_MAX ? QUIC_PORT_OFFSET : -QUIC_PORT_OFFSET);
    }

    /** Returns the STUN ports of the first address, or an empty list if the system chooses them. */
    private static List<Integer> ports(List<Endpoint> stun) {
        List<Integer> ports = stun.stream().limit(2).map(Endpoint::port).toList();
        return ports.contains(0) ? List.of() : ports;
    }
}

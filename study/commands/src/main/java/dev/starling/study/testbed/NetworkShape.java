package dev.starling.study.testbed;

import dev.starling.cli.frame.Audited;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Parser;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.PeersProtocol;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe the peers of the default test and of {@code testbed compare}. */
final class NetworkShape {
    @Option(
            names = "--peers",
            paramLabel = "N",
            description = "Number of peers, at least 2. Default: ${DEFAULT-VALUE}.")
    int peers = 20;

    @Option(
            names = "--topology",
            paramLabel = "SHAPE",
            converter = TopologyConverter.class,
            description =
                    "How the peers are linked: full (every pair), line, ring or"
                            + " random:K (each peer opens K random links). Default: full up to 32 peers, and random:3 for more.")
    private @Nullable Topology topology;

    @Option(
            names = "--transport",
            paramLabel = "NAME",
            converter = TransportConverter.class,
            description = "Transport between the peers: srp or udp (the Stream Relay Protocol over UDP), libp2p or tcp"
                    + " (libp2p over TCP), or libp2p over ws (WebSocket) or quic. Default: libp2p.")
    MainJob.Transport transport = MainJob.Transport.parse("libp2p");

    @Option(
            names = "--seed",
            paramLabel = "N",
            description =
                    "Random seed for the topology, the ping targets and the simulation. Default: ${DEFAULT-VALUE}.")
    long seed = 1;

    NetworkShape() {}

    /**
     * Throws a usage error unless the number of peers is between 2 and {@code most}.
     *
     * @param alternative the words that follow the range in the error
     */
    void checkPeers(CliCommand command, int most, String alternative) {
        if (peers < 2 || peers > most) {
            throw command.usage("--peers takes 2 to " + most + alternative + ", not " + peers);
        }
    }

    /** Returns the protocol of the default test. */
    PeersProtocol protocol() {
        return PeersProtocol.forTest(transport, topology == null ? PeersProtocol.topologyFor(peers) : topology, peers);
    }

    static final class TopologyConverter implements Parser<Topology>, Audited {
        @Override
        public Topology read(String text) {
            return Topology.parse(text);
        }
    }

    static final class TransportConverter implements Parser<MainJob.Transport>, Audited {
        @Override
        public MainJob.Transport read(String text) {
            return MainJob.Transport.parse(text);
        }
    }
}

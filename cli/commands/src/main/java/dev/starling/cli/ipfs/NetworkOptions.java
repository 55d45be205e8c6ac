package dev.starling.cli.ipfs;

import dev.starling.cli.address.PeerAddressConverter;
import dev.starling.cli.address.StreamAddressConverter;
import dev.starling.cli.dht.DhtJoinOptions;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.session.HostSettings;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.PeerOptions;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which every IPFS command opens its host. */
final class NetworkOptions {
    @Mixin
    final DhtJoinOptions dht = new DhtJoinOptions();

    @Option(
            names = "--no-dht",
            order = 12,
            description = "Use only directly connected peers; neither announce nor look up content in the DHT.")
    boolean noDht;

    @Option(
            names = "--peer",
            paramLabel = "MULTIADDR",
            converter = PeerAddressConverter.class,
            order = 9,
            description =
                    "Address of an IPFS peer to connect to; may be repeated. With --bootstrap, a peer id can be given instead.")
    List<Multiaddr> peers = new ArrayList<>();

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddressConverter.class,
            order = 13,
            description = "Address to listen on; may be repeated. Default: a free port on every interface.")
    List<Multiaddr> listen = new ArrayList<>();

    @Mixin
    final HostSettings settings = HostSettings.forBulk();

    /** A state folder may remember the nodes of an earlier run. */
    boolean usesDht() {
        return !noDht && (!dht.bootstrap().isEmpty() || (settings.state() != null && peers.isEmpty()));
    }

    /** Drops the bootstrap peers of the profile, which would otherwise learn what this command asks for. */
    void ignoreConfiguredNetwork(CliCommand command) {
        if (command.configuration().providesForAllCommands("--bootstrap")) {
            dht.bootstrap().clear();
        }
    }

    /** Returns whether there are named peers, and none of them has to be looked up. */
    boolean hasOnlyDirectPeers() {
        return !peers.isEmpty() && peers.stream().noneMatch(PeerAddressConverter::isId);
    }

    void check(CliCommand command) {
        settings.check(command);
        if (noDht) {
            ignoreConfiguredNetwork(command);
        }
        if (usesDht()) {
            dht.check(command, settings);
        }
        settings.dials(dht.bootstrap(), peers);
    }

    /** A host that only fetches listens too if it may meet a relay, because hole punching needs a port. */
    void apply(PeerOptions options, boolean serves, Console console) {
        dht.apply(options);
        listen.forEach(address -> options.listen(address.toString()));
        boolean relayed = peers.stream().anyMatch(address -> address.has(MultiaddrProtocol.P2P_CIRCUIT));
        if (listen.isEmpty() && (serves || relayed || !dht.bootstrap().isEmpty())) {
            if (dht.listening().ip().isLoopback()) {
                PeerSettings.of(options).listenOnTcp(DualStack.LOOPBACK);
            } else {
                PeerSettings.of(options).listenOnTcpAndQuic(DualStack.ALL_INTERFACES, console::note);
            }
        }
    }
}

package dev.starling.cli.find;

import dev.starling.cli.address.StreamAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.session.HostSettings;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Which network is asked, and where one gets into it. */
final class NetworkOptions {
    @Option(
            names = "--bootstrap",
            paramLabel = "MULTIADDR",
            converter = StreamAddress.class,
            order = 10,
            description = "A member to begin with, or /dnsaddr/NAME for a list; may be repeated.")
    private List<Multiaddr> bootstrap = new ArrayList<>();

    @Option(
            names = "--private",
            order = 11,
            description = "The network has private addresses, such as 127.0.0.1 or 10.0.0.7.")
    private boolean privateAddresses;

    NetworkOptions() {}

    List<Multiaddr> bootstrap() {
        return bootstrap;
    }

    /** Refuses what cannot lead into a network. */
    void check(CliCommand command, HostSettings settings) {
        if (bootstrap.isEmpty() && settings.state() == null) {
            throw command.usage("whom to ask first? Say --bootstrap MULTIADDR with a member of the network, such as"
                    + " /dnsaddr/bootstrap.libp2p.io for the one of IPFS");
        }
        for (Multiaddr address : bootstrap) {
            Optional<IpAddress> ip = address.endpoint().map(Endpoint::ip);
            if (!privateAddresses
                    && ip.filter(at -> at.isLoopback() || at.isPrivate()).isPresent()) {
                throw command.usage(ip.get() + " is no public address; say --private for a network of such ones");
            }
        }
    }

    void apply(PeerOptions options) {
        bootstrap.forEach(address -> options.bootstrap(address.toString()));
    }

    DhtOptions network() {
        return privateAddresses ? DhtOptions.nearby() : DhtOptions.open();
    }

    /** Where others can reach whoever has something to offer. */
    String listening() {
        boolean here = !bootstrap.isEmpty()
                && bootstrap.stream()
                        .allMatch(address -> address.endpoint()
                                .filter(endpoint -> endpoint.ip().isLoopback())
                                .isPresent());
        return here ? "/ip4/127.0.0.1/tcp/0" : "/ip4/0.0.0.0/tcp/0";
    }
}

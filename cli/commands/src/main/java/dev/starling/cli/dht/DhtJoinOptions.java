package dev.starling.cli.dht;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.HostSettings;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.listen.DualStack;
import dev.starling.peer.PeerOptions;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a DHT and its bootstrap peers. */
public final class DhtJoinOptions {
    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            10,
            "Address of a node through which to join the DHT, or /dnsaddr/NAME to read such addresses from DNS; may be repeated.");

    @Option(
            names = "--private",
            order = 11,
            description = "Accept DHT nodes at private IP addresses, such as 127.0.0.1 or 10.0.0.7.")
    private boolean privateAddresses;

    public DhtJoinOptions() {}

    public List<Multiaddr> bootstrap() {
        return bootstrap.addresses();
    }

    /** Rejects options with which the DHT cannot be joined. */
    public void check(CliCommand command, HostSettings settings) {
        check(command, settings.state() != null);
    }

    /** @param hasState whether a state folder may remember the nodes of an earlier run */
    public void check(CliCommand command, boolean hasState) {
        if (bootstrap.addresses().isEmpty() && !hasState) {
            throw command.usage("missing option --bootstrap MULTIADDR: specify a DHT node, such as"
                    + " /dnsaddr/bootstrap.libp2p.io for the IPFS network");
        }
        for (Multiaddr address : bootstrap.addresses()) {
            Optional<IpAddress> ip = address.endpoint().map(Endpoint::ip);
            if (!privateAddresses
                    && ip.filter(at -> at.isLoopback() || at.isPrivate()).isPresent()) {
                throw command.usage(ip.get() + " is not a public address; add --private to use a private network");
            }
        }
    }

    public void apply(PeerOptions options) {
        bootstrap.addresses().forEach(address -> options.bootstrap(address.toString()));
    }

    boolean allowsPrivateAddresses() {
        return privateAddresses;
    }

    public DhtOptions network() {
        return privateAddresses ? DhtOptions.anyLocalDht() : DhtOptions.publicIpfs();
    }

    /**
     * Returns the default listen address: loopback if all bootstrap peers are on loopback, otherwise all interfaces.
     */
    public Endpoint listening() {
        boolean here = !bootstrap.addresses().isEmpty()
                && bootstrap.addresses().stream()
                        .allMatch(address -> address.endpoint()
                                .filter(endpoint -> endpoint.ip().isLoopback())
                                .isPresent());
        return here ? DualStack.LOOPBACK : DualStack.ALL_INTERFACES;
    }
}

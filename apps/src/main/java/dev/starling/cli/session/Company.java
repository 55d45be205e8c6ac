package dev.starling.cli.session;

import dev.starling.cli.address.StreamAddress;
import dev.starling.cli.frame.Console;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.PeerOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** Where a peer finds the others who want the same, and where they find it. */
public final class Company {
    private static final String HERE = "/ip4/127.0.0.1/tcp/";
    private static final String EVERYWHERE = "/ip4/0.0.0.0/tcp/";

    @Option(
            names = "--bootstrap",
            paramLabel = "MULTIADDR",
            converter = StreamAddress.class,
            order = 10,
            description =
                    "A peer to begin with: one who is there, or 'starling seed --relay', where others are found; may"
                            + " be repeated.")
    private List<Multiaddr> bootstrap = new ArrayList<>();

    @Option(
            names = "--listen",
            paramLabel = "MULTIADDR",
            converter = StreamAddress.class,
            order = 11,
            description =
                    "Where others reach this peer; may be repeated. Default: any port, of this machine alone as long"
                            + " as nobody elsewhere is named or served a page.")
    private List<Multiaddr> listen = new ArrayList<>();

    @Option(names = "--mdns", order = 12, description = "Find peers of the local network, and let them find this one.")
    private boolean mdns;

    @Option(
            names = "--private",
            order = 13,
            description = "Also connect to addresses that are not public when somebody on the internet tells of them.")
    private boolean privateAddresses;

    public Company() {}

    /** Whether somebody is named to begin with. */
    public boolean isExpected() {
        return !bootstrap.isEmpty();
    }

    /** Whether no option lets this peer find others or be found from another machine. */
    public boolean isIsolated() {
        return bootstrap.isEmpty() && listen.isEmpty() && !mdns;
    }

    /** Says so when nobody who is named has been reached by now. */
    public void tellIfAlone(HostSession session, Console console) {
        if (isExpected() && session.peer().connections().isEmpty()) {
            console.note("nobody is reached yet at "
                    + bootstrap.stream().map(Multiaddr::toString).collect(Collectors.joining(", "))
                    + "; check the address, or wait: it is tried again");
        }
    }

    public boolean privateAddresses() {
        return privateAddresses;
    }

    /** Listens, and looks for the others. */
    public void apply(PeerOptions options) {
        applyAt(0, options);
    }

    /** The same, at this port unless --listen names an address. */
    public void applyAt(int port, PeerOptions options) {
        boolean here = !mdns && bootstrap.stream().allMatch(Company::isHere);
        applyAt((here ? HERE : EVERYWHERE) + port, options);
    }

    /** The same for one who serves others at this address anyway: peers reach him there, too. */
    public void applyAt(IpAddress served, PeerOptions options) {
        if (served.isLoopback()) {
            apply(options);
        } else {
            applyAt((served.v4() ? "/ip4/" : "/ip6/") + served + "/tcp/0", options);
        }
    }

    private void applyAt(String otherwise, PeerOptions options) {
        if (listen.isEmpty()) {
            options.listen(otherwise);
        }
        listen.forEach(address -> options.listen(address.toString()));
        bootstrap.forEach(address -> options.bootstrap(address.toString()));
        options.mdns(mdns).mdnsDials(mdns);
    }

    private static boolean isHere(Multiaddr address) {
        return address.endpoint().map(endpoint -> endpoint.ip().isLoopback()).orElse(false);
    }
}

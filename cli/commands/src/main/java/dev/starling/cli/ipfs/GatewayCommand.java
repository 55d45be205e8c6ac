package dev.starling.cli.ipfs;

import dev.starling.cli.address.IpAddressConverter;
import dev.starling.cli.address.OriginConverter;
import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.DrainOptions;
import dev.starling.core.IpAddress;
import dev.starling.internal.ipfs.gateway.IpfsGateway;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling ipfs gateway}. */
@Command(
        header = "Open IPFS content in a browser, through a local gateway.",
        description = {
            "Serves /ipfs/CID and /ipns/NAME read-only over HTTP until Ctrl-C. Each site gets its own browser origin, CID.ipfs.localhost.",
            "",
            "With --json {\"event\":\"gateway\",\"url\",\"port\"}."
        },
        footer = {
            "  starling ipfs gateway --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling ipfs gateway --port 8081 --state gateway-state --peer /ip4/192.0.2.7/tcp/4001"
        })
public final class GatewayCommand extends IpfsAction {
    @Option(
            names = "--port",
            paramLabel = "PORT",
            converter = PortConverter.class,
            order = 1,
            description = "TCP port for HTTP; 0 picks a free port. Default: 8080.")
    private int port = 8080;

    @Option(
            names = "--bind",
            paramLabel = "IP",
            order = 2,
            converter = IpAddressConverter.class,
            description =
                    "Local IP address for the HTTP server; 0.0.0.0 lets other machines use the gateway. Default: 127.0.0.1.")
    private IpAddress bind = IpAddress.LOOPBACK;

    @Option(
            names = "--origin",
            paramLabel = "URL",
            order = 3,
            converter = OriginConverter.class,
            description =
                    "Allow scripts of this other site (origin) to read from the gateway, or * for all; may be repeated.")
    private List<String> origins = new ArrayList<>();

    @Option(
            names = "--allow-host",
            paramLabel = "NAME",
            order = 4,
            description = "Also answer to this DNS name and its subdomains CID.ipfs.NAME; may be repeated.")
    private List<String> hostNames = new ArrayList<>();

    @Mixin
    private final DrainOptions drain = new DrainOptions();

    @Mixin
    private final FetchOptions fetch = new FetchOptions();

    public GatewayCommand(Shell shell) {
        super(shell, /* fetches= */ true);
    }

    @Override
    public void checkValues() {
        for (String name : hostNames) {
            if (!name.matches("[\\w-][\\w.-]{0,253}") || name.matches("[0-9.]+")) {
                throw usage("--allow-host takes an ASCII DNS name without a scheme or port, such as"
                        + " gateway.example.org, not \"" + name + "\"");
            }
        }
        fetch.checkValues(this);
    }

    @Override
    public int run(Console console) {
        checkValues();

        fetch.check(this);
        IpfsGateway.Access access = new IpfsGateway.Access(Set.copyOf(hostNames), Set.copyOf(origins));
        try (IpfsSession session = IpfsSession.forFetching(this, console, fetch, /* lasting= */ true);
                IpfsGateway gateway =
                        IpfsGateway.open(session.host().peer(), bind.toString(), port, access, console::note)) {
            boolean local = bind.equals(IpAddress.LOOPBACK) || bind.isWildcard();
            String url = "http://" + (local ? "localhost" : bind.v4() ? bind : "[" + bind + "]") + ":" + gateway.port();
            if (!bind.isLoopback()) {
                console.note("every machine that reaches this port can make this peer fetch and cache any content");
            }
            console.result(
                    () -> new GatewayEvent(url, gateway.port()),
                    () -> "gateway at " + console.paint().strong(url + "/ipfs/CID") + "\n"
                            + console.paint().faint("(press Ctrl-C to stop)"));
            gateway.warmUp();
            session.host().serve(drain);
            return ExitCode.DONE;
        } catch (IOException e) {
            throw new CommandFailed("cannot listen on " + bind + ", port " + port + ": " + e.getMessage()
                    + "; choose another with --port");
        }
    }

    record GatewayEvent(String url, int port) implements JsonEvent {}
}

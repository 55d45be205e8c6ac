package dev.starling.cli.netcheck;

import dev.starling.cli.address.TurnServerAddress;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.seed.StunOptions;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.config.TurnCredentials;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.netcheck.NetcheckSession;
import dev.starling.internal.host.netcheck.TurnServerCheck;
import dev.starling.internal.nat.behavior.Lifetime;
import dev.starling.internal.nat.behavior.NatReport;
import dev.starling.internal.nat.stun.LifetimeMachine;
import dev.starling.internal.nat.stun.NatCheckMachine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling netcheck}. */
@Command(
        header = "Detect the type of the NAT in front of this machine.",
        description = {
            "Queries STUN servers (reflectors) and explains what the result means for direct connections. Starling runs no"
                    + " public servers: use seeds that run with --stun, or other STUN servers. With three or more, one may be down"
                    + " or wrong. Servers with two IP addresses allow the most tests. To check access to the IPFS network, use 'starling ipfs check'.",
            "",
            "With --json one line {\"event\":\"netcheck\",\"kind\",\"confidence\",\"udp\",\"mapping\",\"filtering\","
                    + "\"allocation\",\"hairpin\",\"addresses\",\"portMapping\",\"asked\",\"answered\"}, with --turn also \"turn\"."
        },
        footer = {
            "  starling netcheck --bootstrap /ip4/192.0.2.7/tcp/9001",
            "  starling netcheck --reflector 192.0.2.7:3478 --reflector 198.51.100.7:3478 --reflector 203.0.113.7:3478",
            "  starling netcheck --reflector stun.example.org:3478 --lifetime --json"
        })
public final class NetcheckCommand extends CliCommand {
    @Option(
            names = "--reflector",
            paramLabel = "HOST:PORT",
            order = 10,
            converter = ReflectorConverter.class,
            description = "STUN server (reflector) to ask for this machine's"
                    + " public address; may be repeated. Default port: 3478.")
    private List<UdpAddress> reflectors = new ArrayList<>();

    @Mixin
    private final BootstrapOption seeds = new BootstrapOption(
            10,
            "Address of a server that runs 'starling seed --relay', whose STUN service is then queried; may be repeated.");

    @Option(
            names = "--lifetime",
            order = 11,
            description = "Also measure how long an idle NAT mapping lasts; takes two minutes.")
    private boolean lifetime;

    @Option(
            names = "--router",
            order = 12,
            description =
                    "Test whether the router maps ports by PCP, NAT-PMP or UPnP. The test mapping is removed again. This test needs no STUN server.")
    private boolean router;

    @Option(
            names = "--turn",
            paramLabel = "[NAME:PASSWORD@]HOST:PORT",
            order = 13,
            converter = TurnServerAddress.Converter.class,
            description =
                    "Also test whether this TURN server allocates an address and relays datagrams. Without a user, the seed of --bootstrap issues one.")
    private @Nullable TurnServerAddress turn;

    /** Parses a STUN server's address, with 3478 as the default port. */
    static final class ReflectorConverter implements ITypeConverter<UdpAddress> {
        @Override
        public UdpAddress convert(String text) {
            String whole = text.strip() + ":" + StunOptions.PORT;
            return new UdpAddress.Converter()
                    .convert(!UdpAddress.isAddress(text) && UdpAddress.isAddress(whole) ? whole : text);
        }
    }

    public NetcheckCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        if (router && !lifetime && reflectors.isEmpty() && seeds.addresses().isEmpty() && turn == null) {
            return routerAlone(console);
        }
        if (turn != null && !turn.hasUser() && seeds.addresses().isEmpty()) {
            throw usage(
                    "--turn needs NAME:PASSWORD@HOST:PORT, or --bootstrap with the seed that issues the credentials");
        }
        List<Endpoint> endpoints = selectReflectors(console);
        try (NetcheckSession session = open(endpoints)) {
            NatReport report = session.runMachine(
                    new NatCheckMachine(endpoints, shell().worlds().ownAddresses()));
            if (!report.udp() && session.reachesByTcp(seeds.addresses(), /* stun= */ false)) {
                List<Endpoint> named = session.reflectorsOf(seeds.addresses());
                if (named.isEmpty() || !endpoints.getFirst().ip().v4()) {
                    throw new CommandFailed(
                            "the seed answers over TCP, but names no port for STUN: either it runs without"
                                    + " STUN, or UDP is blocked here. Use a seed that runs as 'starling seed --stun'");
                }
                if (Collections.disjoint(named, endpoints)) {
                    endpoints = named;
                    report = session.runMachine(
                            new NatCheckMachine(named, shell().worlds().ownAddresses()));
                }
            } else if (!report.udp()
                    && !session.reachesByTcp(
                            endpoints.stream()
                                    .map(at -> Multiaddr.of(at, "tcp"))
                                    .toList(),
                            /* stun= */ true)) {
                throw new CommandFailed("no answer from "
                        + String.join(
                                ", ", endpoints.stream().map(Endpoint::toString).toList())
                        + ", neither over UDP nor over TCP. Check that STUN servers run there and that your"
                        + " network allows outgoing UDP. A 'starling seed --stun' answers at port 3478; use"
                        + " --bootstrap with its address to find out whether it runs");
            }
            Optional<Lifetime> lives = Optional.empty();
            if (lifetime && report.udp()) {
                console.note("measuring the lifetime of idle NAT mappings; this takes two minutes");
                lives = session.runMachine(new LifetimeMachine(endpoints));
            }
            NetcheckFormatter lines = new NetcheckFormatter(
                    report,
                    lifetime,
                    lives,
                    router ? session.testPortMapping() : NetcheckFormatter.UNKNOWN,
                    Optional.ofNullable(turn).map(server -> testTurn(session, server)));
            console.result(lines::json, () -> lines.text(console.paint()));
            lines.turn()
                    .map(TurnServerCheck.Result::problem)
                    .filter(why -> !why.isEmpty())
                    .ifPresent(why -> {
                        throw new CommandFailed("the TURN server does not work: " + why
                                + "; check the address, name and password in --turn");
                    });
            return ExitCode.DONE;
        }
    }

    private TurnServerCheck.Result testTurn(NetcheckSession session, TurnServerAddress server) {
        Endpoint at = server.at().endpoint(shell().worlds());
        return (server.hasUser()
                        ? Optional.of(new TurnCredentials(server.user(), server.password()))
                        : session.turnUserOf(seeds.addresses(), at))
                .map(user -> session.testTurn(at, user.user(), user.password()))
                .orElse(new TurnServerCheck.Result(Optional.empty(), 0, "no seed has issued credentials for it", ""));
    }

    private int routerAlone(Console console) {
        try (NetcheckSession session = open(List.of())) {
            String portMapping = session.testPortMapping();
            console.result(
                    () -> NetcheckFormatter.jsonOfRouter(portMapping),
                    () -> NetcheckFormatter.textOfRouter(portMapping, console.paint()));
            return ExitCode.DONE;
        }
    }

    private List<Endpoint> selectReflectors(Console console) {
        seeds.addresses().forEach(seed -> reflectors.add(reflectorOf(seed)));
        if (reflectors.isEmpty() && turn != null) {
            // A TURN server also answers STUN.
            reflectors.add(turn.at());
        }
        if (reflectors.isEmpty()) {
            throw usage(
                    "no STUN server was given, and Starling runs no public ones. Specify --reflector HOST:PORT, ideally three or"
                            + " more times ('starling seed --stun', or other STUN servers), or --bootstrap with a seed's address");
        }
        List<Endpoint> endpoints = endpoints(console);
        if (endpoints.size() > NatCheckMachine.REFLECTORS_MAX) {
            throw usage("at most " + NatCheckMachine.REFLECTORS_MAX + " reflectors are allowed, not " + endpoints.size()
                    + "; give --reflector fewer times");
        }
        if (endpoints.stream().map(endpoint -> endpoint.ip().v4()).distinct().count() > 1) {
            throw usage("some reflectors have IPv4 addresses and others IPv6 ones; query them in two separate runs");
        }
        return endpoints;
    }

    private UdpAddress reflectorOf(Multiaddr seed) {
        String place = Multiaddr.of(seed.components().subList(0, 1)) + "/udp/" + StunOptions.PORT;
        if (!UdpAddress.isAddress(place)) {
            throw usage(
                    "--bootstrap must begin with the IP address or the name of one seed, as /ip4/192.0.2.7/tcp/9001, not "
                            + seed);
        }
        return UdpAddress.parse(place);
    }

    /** Resolves the reflectors. An unresolvable name is reported, and the others are still used. */
    private List<Endpoint> endpoints(Console console) {
        List<Endpoint> found = new ArrayList<>();
        for (UdpAddress reflector : reflectors) {
            try {
                found.add(reflector.endpoint(shell().worlds()));
            } catch (CommandFailed unknown) {
                if (reflectors.size() == 1) {
                    throw unknown;
                }
                console.note(String.valueOf(unknown.getMessage()));
            }
        }
        if (found.isEmpty()) {
            throw new CommandFailed(
                    "none of the reflectors' names can be resolved; check the network and the host names"
                            + " of these STUN servers, or give IP addresses");
        }
        if (found.stream().anyMatch(endpoint -> endpoint.port() == 0)) {
            throw usage("a reflector's port cannot be 0; give --reflector the port of the STUN server, usually 3478");
        }
        return found.stream().distinct().toList();
    }

    private NetcheckSession open(List<Endpoint> servers) {
        StopSignal stop = shell().handleSignals();
        return new NetcheckSession(
                shell().worlds().open(problem -> stop.because(new CommandFailed(problem))), servers, stop::check);
    }
}

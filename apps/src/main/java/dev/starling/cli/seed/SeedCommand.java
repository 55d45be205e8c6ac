package dev.starling.cli.seed;

import dev.starling.cli.address.JoinAddresses.Scope;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.DhtMode;
import dev.starling.cli.session.PeerSession;
import dev.starling.cli.session.PeerStatusLine;
import dev.starling.cli.session.SrpNetworkOptions;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.stun.StunServerMachine;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling seed}. */
@Command(
        header = "Run a seed: a public bootstrap peer, optionally with relay services.",
        description = {
            "A seed belongs to no group. It reports peers' public addresses to them, introduces them to each other, and caches"
                    + " and relays their encrypted packets. A network should have at least two seeds, because peers cannot"
                    + " detect every NAT type with one.",
            "",
            "Runs until Ctrl-C or SIGTERM. With --json the first line is"
                    + " {\"event\":\"listening\",\"address\",\"port\",\"peerId\",\"libp2pPeerId\",\"addrs\"}, with --relay also"
                    + " \"relay\", with --stun \"stun\", with --mailbox \"mailbox\", with --transit \"transit\","
                    + " with --turn \"turn\":{\"urls\",\"username\",\"credential\"}."
        },
        footer = {
            "  starling seed --listen 127.0.0.1:9001",
            "  starling seed --listen 0.0.0.0:9001 --state /var/lib/starling/seed --bootstrap 192.0.2.7:9001",
            "  starling seed --listen 192.0.2.8:9001 --state /var/lib/starling/seed --all",
            "  starling seed --listen 0.0.0.0:9001 --announce 192.0.2.8 --all"
        })
public final class SeedCommand extends CliCommand {
    private static final String LISTEN = "127.0.0.1:9001";

    @Mixin
    private final SrpNetworkOptions network = new SrpNetworkOptions();

    @Mixin
    private final AnnounceOption announce = new AnnounceOption();

    @Mixin
    private final RelayOptions relay = new RelayOptions();

    @Mixin
    private final StunOptions stun = new StunOptions();

    @Mixin
    private final TurnOptions turn = new TurnOptions();

    @Mixin
    private final WormholeOptions wormhole = new WormholeOptions();

    @Option(
            names = "--all",
            order = 26,
            description =
                    "Enable all services: --relay, --stun, --turn, --mailbox, --transit and a Kademlia DHT server.")
    private boolean all;

    public SeedCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        network.check(this);
        relay.check(this, turn.wanted(all) || wormhole.relays());
        wormhole.check(this);
        turn.check(this, all);
        if (all) {
            relay.enable();
            wormhole.enable();
        }
        Endpoint listen =
                (network.listen == null ? UdpAddress.parse(LISTEN) : network.listen).endpoint(shell().worlds());
        List<Endpoint> reflecting = stun.sockets(this, listen, turn.wanted(all));
        Optional<IpAddress> announced = announce.address(this);
        try (PeerSession session = open(console, listen, reflecting)) {
            if (announced.isPresent() && relay.enabled()) {
                ProtocolHost.of(session.peer())
                        .reachedAt("announced", AnnounceOption.listeners(session.peer(), announced.get()));
            }
            if (all) {
                IpAddress ip = announced.orElse(listen.ip());
                DhtMode.SERVER.join(session.peer(), ip.isLoopback() || ip.isPrivate());
            }
            Optional<TurnOptions.PreparedServer> turnServer = turn.wanted(all)
                    ? Optional.of(turn.prepare(
                            this,
                            reflecting.getFirst(),
                            announced,
                            ProtocolHost.of(session.peer()).identity(),
                            relay.bytesPerSecond()))
                    : Optional.empty();
            List<Endpoint> reflectors = turnServer.isPresent()
                    ? StunOptions.serve(session, reflecting, turnServer.get().machine())
                    : StunOptions.serve(session, reflecting, new StunServerMachine(StunServerMachine.Config.DEFAULT));
            List<Endpoint> reachable = SeedBanner.reachable(session.peer(), announced, shell().worlds());
            WormholeOptions.RunningServers files =
                    wormhole.serve(this, session, listen, reachable.getFirst(), relay.bytesPerSecond());
            SeedBanner lines = new SeedBanner(
                    session.peer(), relay.enabled(), reflectors, turnServer, files, announced, reachable);
            PeerStatusLine status = new PeerStatusLine("seed", session.world(), session.peer());
            CommandEnvironment.StatusRegistration answering =
                    shell().worlds().serveStatus(shell().environment(), network.state, status::text);
            try {
                console.result(lines::json, () -> lines.text(console.paint()));
                if (announced.isEmpty() && Scope.of(reachable.getFirst().ip()) == Scope.LOCAL_NETWORK) {
                    console.note(
                            "these addresses are private, so only this network can use them; if a NAT maps a public address to this"
                                    + " machine, as on a cloud server, add --announce PUBLIC-ADDRESS");
                }
                session.stop().await();
            } finally {
                answering.close();
                files.close();
            }
            return ExitCode.DONE;
        }
    }

    private PeerSession open(Console console, Endpoint listen, List<Endpoint> reflecting) {
        try {
            return PeerSession.serving(shell(), console, network, listen, options -> {
                options.indexed(true);
                relay.apply(options, listen, reflecting);
            });
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.CANNOT_BIND
                    && Scope.of(listen.ip()) == Scope.INTERNET
                    && !shell().worlds().ownAddresses().contains(listen.ip())) {
                throw new CommandFailed(e.getMessage() + "; if a NAT maps this address to the machine, use --listen "
                        + (listen.ip().v4() ? "0.0.0.0:" : "[::]:") + listen.port() + " --announce " + listen.ip());
            }
            throw e;
        }
    }
}

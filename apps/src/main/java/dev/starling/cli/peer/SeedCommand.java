package dev.starling.cli.peer;

import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.Worlds;
import dev.starling.core.Endpoint;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.stun.StunServerMachine;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling seed}. */
@Command(
        header = "Run a seed: a publicly reachable peer that others begin with.",
        description = {
            "A seed belongs to no group. It tells others how their NAT maps them, introduces them to each other and keeps"
                    + " and relays their packets, sealed. A network should have at least two: with one, peers cannot"
                    + " tell every kind of NAT apart.",
            "",
            "Runs until Ctrl-C or SIGTERM. With --json the first line is"
                    + " {\"event\":\"listening\",\"address\",\"port\",\"peerId\",\"addrs\"}, with --relay also"
                    + " \"relay\", with --stun \"stun\", with --mailbox \"mailbox\", with --transit \"transit\","
                    + " with --turn \"turn\":{\"urls\",\"username\",\"credential\"}."
        },
        footer = {
            "  starling seed --listen 127.0.0.1:9001",
            "  starling seed --listen 0.0.0.0:9001 --state /var/lib/starling/seed --bootstrap 192.0.2.7:9001",
            "  starling seed --listen 192.0.2.8:9001 --state /var/lib/starling/seed --all"
        })
public final class SeedCommand extends CliCommand {
    private static final String LISTEN = "127.0.0.1:9001";

    @Mixin
    private final NetworkOptions network = new NetworkOptions();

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
                    "All that a public node can do for others: --relay --stun --turn --mailbox --transit, and a member of the Kademlia network.")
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
            relay.want();
            wormhole.want();
        }
        Endpoint listen =
                (network.listen == null ? UdpAddress.parse(LISTEN) : network.listen).endpoint(shell().worlds());
        List<Endpoint> reflecting = stun.sockets(this, listen, turn.wanted(all));
        try (PeerSession session = PeerSession.serving(shell(), console, network, listen, o -> {
            o.indexed(true);
            relay.apply(o, listen, reflecting);
        })) {
            if (all) {
                DhtMode.SERVER.join(
                        session.peer(), listen.ip().isLoopback() || listen.ip().isPrivate());
            }
            Optional<TurnOptions.Ready> lending = turn.wanted(all)
                    ? Optional.of(turn.ready(
                            this,
                            reflecting.getFirst(),
                            ProtocolHost.of(session.peer()).identity(),
                            relay.bytesPerSecond()))
                    : Optional.empty();
            List<Endpoint> reflectors = lending.isPresent()
                    ? StunOptions.serve(session, reflecting, lending.get().machine())
                    : StunOptions.serve(session, reflecting, new StunServerMachine(StunServerMachine.Config.DEFAULT));
            WormholeOptions.Serving files = wormhole.serve(
                    this, session, listen, SeedLines.shown(session.peer(), shell().worlds()), relay.bytesPerSecond());
            SeedLines lines =
                    new SeedLines(session.peer(), relay.wanted(), reflectors, lending, files, shell().worlds());
            PeerStatusLine status = new PeerStatusLine("seed", session.world(), session.peer());
            Worlds.Answering answering = shell().worlds().answer(shell().environment(), status::text);
            try {
                console.result(lines::json, () -> lines.text(console.paint()));
                session.stop().await();
            } finally {
                answering.close();
                files.close();
            }
            return ExitCode.DONE;
        }
    }
}

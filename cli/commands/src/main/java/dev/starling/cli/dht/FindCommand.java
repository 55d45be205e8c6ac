package dev.starling.cli.dht;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.HostSettings;
import dev.starling.dht.DhtOptions.Mode;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Cid;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.node.profile.IdentityUse;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling find}. */
@Command(
        header = "Look up a peer, the providers of a CID, or an IPNS name in the DHT.",
        description = {
            "Queries a Kademlia DHT: the public one of IPFS, or any other that uses the same protocol."
                    + " The exit code is 1 if nothing is found.",
            "",
            "With --json {\"event\":\"found\",\"peerId\",\"addresses\",\"reached\"} for a peer (reached is true"
                    + " if it accepts a connection),"
                    + " {\"event\":\"provider\",\"peerId\",\"addresses\"} for each provider as soon as it is found,"
                    + " and {\"event\":\"value\",\"value\"} for a name."
        },
        footer = {
            "  starling find 12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling find bafkreigh2akiscaildcqabsyg3dfr6chu3fgpregiymsck7e7aqa4s52zy --bootstrap /ip4/127.0.0.1/tcp/4001 --private",
            "  starling find /ipns/k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8 --state ~/.starling"
        })
public final class FindCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "PEER|CID|NAME",
            converter = LookupTarget.Converter.class,
            description =
                    "What to look up: a peer (its peer id, a name from 'starling contacts' or a ticket from 'starling id'), a content id (CID), or an IPNS name (/ipns/k51…).")
    private @Nullable LookupTarget wanted;

    @Range(min = 1)
    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            order = 12,
            description =
                    "When looking up a CID, stop after N providers (peers that have the content). Providers that two DHT nodes confirm are preferred. Default: find all.")
    private @Nullable Integer count;

    @Mixin
    private final DhtJoinOptions network = new DhtJoinOptions();

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.CLIENT);

    public FindCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        LookupTarget what = wanted;
        if (what == null) {
            throw usage("missing argument: specify a peer id (12D3Koo…), a CID (bafy…) or a name (/ipns/k51…)");
        }
        checkValues();
        try (DhtSession session = DhtSession.open(this, console, settings, network, Mode.CLIENT, options -> {})) {
            switch (what) {
                case LookupTarget.OfPeer(PeerId peer) -> peer(session, peer, console);
                case LookupTarget.OfContent(Cid cid) -> content(session, cid, console);
                case LookupTarget.OfName(PeerId name) -> IpnsValuePrinter.value(session, name, console);
            }
            return ExitCode.DONE;
        }
    }

    private static void peer(DhtSession session, PeerId peer, Console console) {
        if (peer.equals(session.host().peer().peerId())) {
            throw new CommandFailed("cannot look up this peer id: it belongs to the key"
                    + " that this command uses; leave out --key or --state");
        }
        KadPeer found = session.await(session.dht().findAddresses(peer));
        boolean reached = session.reaches(found);
        List<String> addresses = addresses(found);
        console.result(
                () -> new FoundEvent(found.id().toString(), addresses, reached),
                () -> text(found, addresses, console)
                        + (reached ? "" : "\n  (the DHT lists these addresses, but the peer does not respond)"));
    }

    private void content(DhtSession session, Cid cid, Console console) {
        DhtQuery<List<KadPeer>> search = count == null
                ? session.dht().findProviders(cid.hash())
                : session.dht().findProviders(cid.hash(), count);
        AtomicBoolean any = new AtomicBoolean();
        search.onEvent(event -> {
            if (event instanceof DhtEvent.Provider(KadPeer provider)) {
                any.set(true);
                print("provider", provider, console);
            }
        });
        if (session.inTime(search).isEmpty()) {
            if (!any.get()) {
                throw session.tooLate();
            }
            console.note(
                    "not all DHT nodes responded in time, so there may be more providers; wait longer with --timeout");
        }
    }

    private static void print(String event, KadPeer peer, Console console) {
        List<String> addresses = addresses(peer);
        console.result(
                () -> new PeerEvent(event, peer.id().toString(), addresses), () -> text(peer, addresses, console));
    }

    /** Returns the addresses with the peer id appended, the form that every command accepts. */
    private static List<String> addresses(KadPeer peer) {
        return peer.addresses().stream()
                .map(address -> address.withPeerId(peer.id()).toString())
                .toList();
    }

    private static String text(KadPeer peer, List<String> addresses, Console console) {
        return console.paint().strong(peer.id().toString())
                + (addresses.isEmpty()
                        ? " (no address known)"
                        : "\n  " + TerminalText.block(String.join("\n  ", addresses)));
    }

    record FoundEvent(String peerId, List<String> addresses, boolean reached) implements JsonEvent {}

    record PeerEvent(String event, String peerId, List<String> addresses) implements JsonEvent {}
}

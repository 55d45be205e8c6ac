package dev.starling.cli.host;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.PeerLookupOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code starling call}. */
@Command(
        header = "Connect stdin and stdout to a stream of a libp2p host.",
        description = {
            "Opens a stream for PROTOCOL, sends stdin to it, and writes the received bytes to stdout. The end of stdin closes"
                    + " only the sending half. The command exits with 0 when both sides have closed the stream, and with 1 if it is reset.",
            "",
            "Bytes are passed unchanged, also with --json. On a terminal, control characters are escaped."
        },
        footer = {
            "  echo hello | starling call /ip4/127.0.0.1/tcp/4001 /echo/1.0.0",
            "  starling call /ip4/127.0.0.1/tcp/4001/p2p/12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq"
                    + " /echo/1.0.0 < map.png > back.png"
        })
public final class CallCommand extends CliCommand {
    private static final int ID_BYTES_MAX = IdentifyMessage.TEXT_BYTES_MAX;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "PEER",
            converter = NamedPeer.Converter.class,
            description =
                    "The host to call: its multiaddr, a name from 'starling contacts', a ticket from 'starling id', or its peer id (which needs --bootstrap).")
    private @Nullable NamedPeer address;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PROTOCOL",
            description = "The libp2p protocol id for which to open the stream, such as /echo/1.0.0.")
    private @Nullable String protocol;

    @Mixin
    private final PeerLookupOptions meeting = new PeerLookupOptions();

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.AUTHENTICATED_CLIENT);

    public CallCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        checkValues();
        Multiaddr to = meeting.required(address, this);
        String id = protocol;
        if (id == null) {
            throw usage("missing argument PROTOCOL: specify a protocol id such as /echo/1.0.0");
        }
        if (id.isEmpty() || id.contains("\n") || id.getBytes(StandardCharsets.UTF_8).length > ID_BYTES_MAX) {
            throw usage("PROTOCOL must be one line of 1 to " + ID_BYTES_MAX + " bytes, such as /echo/1.0.0, not \"" + id
                    + "\"");
        }
        OutputStream out = shell().outForRemoteBytes();
        try (HostSession session = meeting.open(shell(), console, settings, to)) {
            StreamPipe wire = new StreamPipe(session.stop(), id, /* keepOpen= */ false);
            session.peer().onConnection(wire::onEvent);
            Connection connection = PeerLookupOptions.preferUnlimited(
                    session, console, session.connect(to, settings).connection());
            try {
                Stream stream = session.await("open", () -> connection.open(id));
                wire.run(stream, shell().in(), out);
            } catch (PeerException | CommandFailed e) {
                if (!connection.isOpen()) {
                    abortConnections(session.peer(), connection.remote());
                }
                if (e instanceof PeerException refused && refused.code() == PeerException.Code.PROTOCOL) {
                    throw new CommandFailed(
                            e.getMessage() + "; 'starling identify' lists the protocols that the peer supports");
                }
                throw e;
            }
            return ExitCode.DONE;
        }
    }

    /** Aborts the other connections to a lost peer. They may be dead too, and closing them gracefully would block. */
    private static void abortConnections(Peer peer, PeerId lost) {
        for (HostConnection other : ProtocolHost.of(peer).connections()) {
            if (other.remote().equals(lost)) {
                other.loop().execute(() -> other.abort("closed", "the call has failed"));
            }
        }
    }
}

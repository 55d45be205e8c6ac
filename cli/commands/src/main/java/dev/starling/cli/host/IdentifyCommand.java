package dev.starling.cli.host;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.PeerLookupOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Connection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code starling identify}. */
@Command(
        header = "Show a libp2p host's identity, addresses and protocols.",
        description = {
            "Connects and prints the host's identify message, the negotiated security protocol and multiplexer, and whether"
                    + " its signed peer record is valid.",
            "",
            "With --json one line: {\"event\":\"identified\",\"peerId\",\"agent\",\"protocolVersion\",\"protocols\",\"addrs\","
                    + "\"observedAddr\",\"keyType\",\"publicKey\",\"security\",\"muxer\",\"earlyMuxer\",\"record\","
                    + "\"recordVerified\"}."
        },
        footer = {
            "  starling identify /ip4/127.0.0.1/tcp/4001",
            "  starling identify /ip4/127.0.0.1/tcp/4002/ws --security tls --json | jq .protocols"
        })
public final class IdentifyCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "PEER",
            converter = NamedPeer.Converter.class,
            description =
                    "The host to ask: its multiaddr, a name from 'starling contacts', a ticket from 'starling id', or its peer id (which needs --bootstrap).")
    private @Nullable NamedPeer address;

    @Mixin
    private final PeerLookupOptions meeting = new PeerLookupOptions();

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.CLIENT);

    public IdentifyCommand(Shell shell) {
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
        try (HostSession session = meeting.open(shell(), console, settings, to)) {
            Connection connection = session.connect(to, settings).connection();
            Connection.Identified identified = session.await(
                            "identify", () -> connection.identified().await(settings.timeout))
                    .orElseThrow(() -> new CommandFailed(to + " is connected but sent no identify message within "
                            + Durations.text(settings.timeout) + "; wait longer with --timeout"));
            console.result(
                    () -> json(connection, identified, Optional.empty()),
                    () -> text(console.paint(), connection, identified));
            return ExitCode.DONE;
        }
    }

    /** Returns the event with the identify message and the connection's properties. */
    static JsonEvent json(Connection connection, Connection.Identified identified, Optional<Boolean> pushed) {
        IdentifyMessage message = identified.message();
        return new IdentifiedEvent(
                connection.remote().toString(),
                message.agentVersion().orElse(null),
                message.protocolVersion().orElse(null),
                message.protocols(),
                texts(message.listenAddresses()),
                message.observedAddress().map(Multiaddr::toString).orElse(null),
                message.key()
                        .map(key -> key.type().name().toLowerCase(Locale.ROOT))
                        .orElse(null),
                message.key().map(key -> key.encoded().hex()).orElse(null),
                connection.security(),
                connection.muxer(),
                connection.earlyMuxer(),
                message.record().isPresent(),
                identified.recordVerified(),
                pushed);
    }

    private static List<String> texts(List<Multiaddr> addresses) {
        return addresses.stream().map(Multiaddr::toString).toList();
    }

    /** Formats the identify message and the connection's properties as text. */
    static String text(TextStyle paint, Connection connection, Connection.Identified identified) {
        IdentifyMessage message = identified.message();
        String record = message.record().isEmpty() ? "none" : identified.recordVerified() ? "verified" : "invalid";
        StringBuilder text = new StringBuilder(paint.strong(connection.remote().toString()));
        row(text, "agent", message.agentVersion().map(TerminalText::inline).orElse("(none)"));
        row(text, "version", message.protocolVersion().map(TerminalText::inline).orElse("(none)"));
        row(
                text,
                "key",
                message.key()
                        .map(key -> key.type().name().toLowerCase(Locale.ROOT))
                        .orElse("(none)"));
        row(
                text,
                "connection",
                connection.security() + ", " + connection.muxer() + (connection.earlyMuxer() ? " (early)" : ""));
        row(
                text,
                "sees us at",
                message.observedAddress()
                        .map(Multiaddr::toString)
                        .map(TerminalText::inline)
                        .orElse("(not reported)"));
        row(text, "record", record);
        message.listenAddresses().forEach(at -> row(text, "listens on", TerminalText.inline(at.toString())));
        message.protocols().forEach(protocol -> row(text, "speaks", TerminalText.inline(protocol)));
        return text.toString();
    }

    private static void row(StringBuilder text, String name, String value) {
        text.append(String.format(Locale.ROOT, "\n  %-11s %s", name, value));
    }

    record IdentifiedEvent(
            String peerId,
            @Nullable String agent,
            @Nullable String protocolVersion,
            List<String> protocols,
            List<String> addrs,
            @Nullable String observedAddr,
            @Nullable String keyType,
            @Nullable String publicKey,
            String security,
            String muxer,
            boolean earlyMuxer,
            boolean record,
            boolean recordVerified,
            Optional<Boolean> pushed)
            implements JsonEvent {}
}

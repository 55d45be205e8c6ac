package dev.starling.cli.identity;

import dev.starling.cli.address.AnnouncedAddressConverter;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.BootstrapOption;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.terminal.QrCodeRenderer;
import dev.starling.encoding.Multiaddr;
import dev.starling.reach.Ticket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling id}. */
@Command(
        header = "Show this user's peer id, and the ticket with which others reach it.",
        description = {
            "A ticket holds the peer id, the bootstrap peers, and the addresses of a running 'expose' or 'host' where they"
                    + " help. It is not a secret and grants no access. Others store it with 'starling contacts add'.",
            "",
            "With --json one line {\"event\":\"id\",\"peerId\",\"ticket\"}."
        },
        footer = {
            "  starling id",
            "  starling id --json | jq -r .ticket",
            "  starling id --announce /dns4/home.example.org/tcp/4001"
        })
public final class IdCommand extends CliCommand {
    /** The capacity of the largest QR code for capitals and digits. */
    private static final int QR_CHARS_MAX = 4296;

    @Option(names = "--qr", order = 1, description = "Show the ticket as a QR code even if stdout is not a terminal.")
    private boolean qr;

    @Option(
            names = "--announce",
            paramLabel = "MULTIADDR",
            converter = AnnouncedAddressConverter.class,
            order = 10,
            description = "Address of this peer to put into the ticket, such as a forwarded port; may be repeated.")
    private List<Multiaddr> announced = new ArrayList<>();

    @Mixin
    private final BootstrapOption bootstrap = new BootstrapOption(
            11,
            "Address of a server ('starling seed' or a DHT node) through which others can find this peer, to put into the ticket; may be repeated. Default: the server that 'starling init' configured.");

    @Option(
            names = "--key",
            paramLabel = "FILE",
            order = 12,
            description =
                    "Show the identity in this private key file. Default: the identity that 'starling init' created.")
    private @Nullable Path key;

    @Option(
            names = "--state",
            paramLabel = "DIR",
            order = 13,
            description =
                    "Show the identity in this folder, which another command uses as its --state. Default: the identity that 'starling init' created.")
    private @Nullable Path state;

    public IdCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        if (key != null && state != null) {
            throw usage(HostSettings.ONE_IDENTITY);
        }
    }

    @Override
    public int run(Console console) {
        checkValues();
        Ticket ticket = OwnTicket.of(shell(), key == null ? state : key, bootstrap.addresses(), announced);
        String text = ticket.toString();
        // A QR code stores capitals more compactly, and the case of a ticket does not matter.
        boolean withQr = (qr || shell().outIsTerminal()) && text.length() <= QR_CHARS_MAX;
        console.result(
                () -> new IdEvent(ticket.peerId().toString(), text),
                () -> (withQr ? QrCodeRenderer.lines(text.toUpperCase(Locale.ROOT)) : "") + "peer id  "
                        + ticket.peerId() + "\nticket   " + console.paint().strong(text));
        if (ticket.addresses().isEmpty() && ticket.bootstrap().isEmpty()) {
            console.note(
                    "the ticket contains no address, so other peers cannot locate this one with it alone; run 'starling id' with --bootstrap or --announce");
        }
        return ExitCode.DONE;
    }

    record IdEvent(String peerId, String ticket) implements JsonEvent {}
}

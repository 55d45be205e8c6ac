package dev.starling.cli.ipfs;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.ipfs.Ipfs;
import dev.starling.ipfs.IpfsEntry;
import dev.starling.ipfs.IpfsPath;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling ipfs ls}. */
@Command(
        header = "List a folder.",
        description = {
            "Prints the CID, the size and the name of each entry.",
            "",
            "With --json {\"event\":\"entry\",\"name\",\"cid\",\"type\",\"bytes\",\"target\"}; the type is file, directory or symlink."
        },
        footer =
                "  starling ipfs ls /ipns/k51qzi5uqu5dlvj2baxnqndepeb86cbk3ng7n3i46uzyxzyqj2xjonzllnv0v8 --bootstrap /dnsaddr/bootstrap.libp2p.io")
public final class ListCommand extends FetchAction {
    @Option(
            names = "--names-only",
            order = 1,
            description =
                    "Print only each entry's CID and name. This is faster, because the entries themselves are not fetched.")
    private boolean namesOnly;

    public ListCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        IpfsPath given = content();
        checkFetchOptions();
        try (IpfsSession session = openSession(console)) {
            Ipfs ipfs = session.ipfs();
            IpfsPath path = session.await(() -> ipfs.resolveName(given));
            IpfsEntry top = session.await(() -> ipfs.stat(path));
            if (top.type() != IpfsEntry.Type.DIRECTORY) {
                print(top, console);
            } else if (namesOnly) {
                session.await(() -> ipfs.links(path))
                        .forEach(link -> console.result(
                                () -> new LinkEvent(link.name(), link.cid().toString()),
                                () -> link.cid() + "  " + TerminalText.inline(link.name())));
            } else {
                session.await(() -> ipfs.list(path)).forEach(entry -> print(entry, console));
            }
            return ExitCode.DONE;
        }
    }

    private static void print(IpfsEntry entry, Console console) {
        String size = entry.type() == IpfsEntry.Type.FILE ? Long.toString(entry.bytes()) : "-";
        String suffix = switch (entry.type()) {
            case FILE -> "";
            case DIRECTORY -> "/";
            case SYMLINK -> " -> " + entry.target();
        };
        console.result(
                () -> new EntryEvent(
                        entry.name(),
                        entry.cid().toString(),
                        entry.type().name().toLowerCase(Locale.ROOT),
                        entry.bytes(),
                        entry.target()),
                () -> entry.cid() + " ".repeat(Math.max(2, 13 - size.length())) + size + "  "
                        + TerminalText.inline(entry.name() + suffix));
    }

    @Name("entry")
    record LinkEvent(String name, String cid) implements JsonEvent {}

    record EntryEvent(String name, String cid, String type, long bytes, String target) implements JsonEvent {}
}

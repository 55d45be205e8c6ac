package dev.starling.cli.torrent;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code starling torrent}, with the subcommands {@code create}, {@code get} and {@code seed}. */
@Command(
        header = "Download, create or seed torrents (BitTorrent).",
        synopsisSubcommandLabel = "ACTION",
        description =
                "A torrent file or a magnet link identifies the content, and downloaders also upload it to each other.",
        footer = {
            "  starling torrent get debian.iso.torrent",
            "  starling torrent create holiday/ --tracker udp://tracker.example.org:6969",
            "  starling torrent seed holiday.torrent --files holiday/"
        })
public final class TorrentCommand extends ActionsCommand {
    public TorrentCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("create", CreateTorrentCommand::new),
                        new Commands.Entry("get", GetTorrentCommand::new),
                        new Commands.Entry("seed", SeedTorrentCommand::new))),
                "missing action: specify create, get or seed");
    }
}

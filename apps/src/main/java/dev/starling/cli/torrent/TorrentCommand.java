package dev.starling.cli.torrent;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code starling torrent}: what is done with torrents are commands of their own. */
@Command(
        header = "Fetch what everybody shares, or share it: BitTorrent.",
        synopsisSubcommandLabel = "ACTION",
        description = "A torrent file or a magnet link says what there is; those who fetch it give it to each other.",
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
                "create, get or seed a torrent?");
    }
}

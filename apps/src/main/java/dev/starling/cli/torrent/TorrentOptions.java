package dev.starling.cli.torrent;

import dev.starling.bittorrent.swarm.TorrentConfig;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How a command takes part in a swarm. */
final class TorrentOptions {
    private static final int PORT_MAX = 65_535;
    /** Run for everybody by the makers of libtorrent and transmission, whose programs begin with them, too. */
    private static final List<String> FIRST_NODES = List.of("dht.libtorrent.org:25401", "dht.transmissionbt.com:6881");

    @Option(
            names = "--port",
            paramLabel = "PORT",
            order = 10,
            description = "Where others reach us. Default: 6881, or any if it is taken.")
    private @Nullable Integer port;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            order = 11,
            description = "The address to listen at. Default: 0.0.0.0, for all.")
    private String host = "0.0.0.0";

    @Option(
            names = "--peer",
            paramLabel = "HOST:PORT",
            order = 12,
            description = "Somebody who takes part; may be repeated.")
    private List<String> peers = new ArrayList<>();

    @Option(
            names = "--upload-limit",
            paramLabel = "BYTES",
            order = 13,
            converter = ByteSize.class,
            description = "How much others get in a second, e.g. 500KiB. Default: no limit.")
    private Long uploadLimit = 0L;

    @Option(
            names = "--dht",
            paramLabel = "HOST:PORT",
            order = 14,
            description = "A node to find peers by; may be repeated. Default: public ones.")
    private List<String> nodes = new ArrayList<>();

    @Option(names = "--no-dht", order = 15, description = "Stay out of the distributed table.")
    private boolean alone;

    @Option(names = "--dht-read-only", order = 15, description = "Ask the table, and answer nobody: less traffic.")
    private boolean onlyReads;

    @Option(
            names = "--private",
            order = 16,
            description = "Talk to private addresses, also where the torrent names them.")
    private boolean nearby;

    TorrentOptions() {}

    void check(CliCommand command) {
        if (port != null && (port < 0 || port > PORT_MAX)) {
            throw command.usage("--port is 0 to 65535, not " + port);
        }
        if (uploadLimit != 0 && uploadLimit < 1024) {
            throw command.usage("--upload-limit is at least 1KiB, not " + uploadLimit + " bytes");
        }
        if (alone && !nodes.isEmpty()) {
            throw command.usage("--dht names a node to begin with, and --no-dht wants none: leave out one of them");
        }
        if (alone && onlyReads) {
            throw command.usage("--dht-read-only asks the table, and --no-dht does not: leave out one of them");
        }
        for (String node : nodes) {
            if (!node.matches("\\S+:[0-9]{1,5}")) {
                throw command.usage("--dht is HOST:PORT, not \"" + node + "\"");
            }
        }
        peers(command);
        listen(command, 0);
    }

    List<Endpoint> peers(CliCommand command) {
        List<Endpoint> all = new ArrayList<>();
        for (String peer : peers) {
            try {
                all.add(Endpoint.parse(peer));
            } catch (IllegalArgumentException e) {
                throw command.usage("--peer: " + e.getMessage());
            }
        }
        return all;
    }

    private Multiaddr listen(CliCommand command, int at) {
        try {
            return Multiaddr.parse((host.contains(":") ? "/ip6/" : "/ip4/") + host + "/tcp/" + at);
        } catch (IllegalArgumentException e) {
            throw command.usage("--host is an IP address of this machine, not \"" + host + "\"");
        }
    }

    /** The one that was asked for, or the usual one and then any. */
    List<Multiaddr> listens(CliCommand command) {
        return port == null ? List.of(listen(command, 6881), listen(command, 0)) : List.of(listen(command, port));
    }

    TorrentConfig config() {
        TorrentConfig config = TorrentConfig.DEFAULT.uploading(uploadLimit).nearby(nearby);
        return alone ? config : config.withDht();
    }

    boolean onlyReads() {
        return onlyReads;
    }

    /** Nodes of the distributed table to begin with, by name or address. */
    List<String> nodes() {
        return alone ? List.of() : nodes.isEmpty() ? FIRST_NODES : nodes;
    }
}

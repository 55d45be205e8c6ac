package dev.starling.cli.torrent;

import dev.starling.cli.address.PortConverter;
import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.text.Texts;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The network options of the torrent commands. */
final class NetworkOptions {

    @Option(
            names = "--port",
            paramLabel = "PORT",
            converter = PortConverter.class,
            order = 10,
            description = "Port to listen on. Default: 6881, or any free port if it is taken.")
    private @Nullable Integer port;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            order = 11,
            description = "Local IP address to listen on. Default: 0.0.0.0 (all addresses).")
    private String host = "0.0.0.0";

    @Option(
            names = "--peer",
            paramLabel = "HOST:PORT",
            order = 12,
            description = "BitTorrent peer to connect to directly; may be repeated.")
    private List<String> peers = new ArrayList<>();

    @Option(
            names = "--upload-limit",
            paramLabel = "BYTES",
            order = 13,
            converter = ByteSize.class,
            description = "Upload limit in bytes per second, e.g. 500KiB. Default: no limit.")
    private Long uploadLimit = 0L;

    @Option(
            names = "--dht",
            paramLabel = "HOST:PORT",
            order = 14,
            description = "Node for joining the DHT; may be repeated. Default: public nodes.")
    private List<String> nodes = new ArrayList<>();

    @Option(names = "--no-dht", order = 15, description = "Do not use the DHT, which finds peers without a tracker.")
    private boolean noDht;

    @Option(
            names = "--dht-read-only",
            order = 15,
            description = "Query the DHT, but do not answer queries, to save traffic.")
    private boolean onlyReads;

    @Option(
            names = "--private",
            order = 16,
            description = "Also connect to peers and trackers at private (LAN) addresses.")
    private boolean nearby;

    @OptionTraits({})
    @Option(names = "--bypass-proxy", order = 17, description = "Contact peers directly although a SOCKS proxy is set.")
    private boolean bypassProxy;

    NetworkOptions() {}

    void check(CliCommand command) {
        if (uploadLimit != 0 && uploadLimit < 1024) {
            throw command.usage("--upload-limit must be at least 1KiB, not " + uploadLimit + " bytes");
        }
        if (noDht && !nodes.isEmpty()) {
            throw command.usage("--dht and --no-dht cannot be combined: leave out one");
        }
        if (noDht && onlyReads) {
            throw command.usage("--dht-read-only and --no-dht cannot be combined: leave out one");
        }
        nodes = nodes.stream().map(Texts::pasted).toList();
        for (String node : nodes) {
            try {
                new TorrentOptions().dhtBootstrap(node);
            } catch (IllegalArgumentException e) {
                throw command.usage("--dht must be HOST:PORT, not \"" + node + "\"");
            }
        }
        peerAddresses(command);
        try {
            new TorrentOptions().host(host);
        } catch (IllegalArgumentException e) {
            throw command.usage("--host must be an IP address of this machine, not \"" + host + "\"");
        }
    }

    /** Returns the peers that the user has named, and resolves their host names. */
    List<Endpoint> peers(CliCommand command) {
        return peerAddresses(command).stream()
                .map(peer -> peer.endpoint(command.shell().worlds()))
                .toList();
    }

    private List<UdpAddress> peerAddresses(CliCommand command) {
        try {
            return peers.stream().map(UdpAddress::parseSeed).toList();
        } catch (PeerException e) {
            throw command.usage("--peer: " + e.getMessage());
        }
    }

    /** Sets the checked values, except for the {@link #peers}. */
    TorrentOptions applyTo(TorrentOptions options) {
        if (port != null) {
            options.port(port);
        }
        nodes.forEach(options::dhtBootstrap);
        return options.host(host)
                .uploadLimit(uploadLimit)
                .privateAddresses(nearby)
                .bypassProxy(bypassProxy)
                .dht(!noDht)
                .dhtReadOnly(onlyReads);
    }
}

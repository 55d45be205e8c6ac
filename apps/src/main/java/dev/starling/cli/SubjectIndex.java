package dev.starling.cli;

import java.util.Locale;
import java.util.Optional;

/** Leads from the name of a protocol or a subject to the commands for it. */
final class SubjectIndex {
    private SubjectIndex() {}

    /** Returns the advice for a word in the singular or the plural. */
    static Optional<String> adviceFor(String typed) {
        String word = typed.toLowerCase(Locale.ROOT);
        return find(word).or(() -> find(word.replaceFirst("s$", "")));
    }

    private static Optional<String> find(String word) {
        return Optional.ofNullable(
                switch (word) {
                    case "dht", "kademlia", "kad", "lookup" ->
                        "try 'starling find', 'starling provide' or 'starling simulate kademlia'";
                    case "stun" -> "try 'starling netcheck' or 'starling seed --stun'";
                    case "turn", "ice" -> "try 'starling seed --turn' or 'starling netcheck'";
                    case "nat", "upnp", "holepunch", "hole-punch", "hole-punching", "dcutr", "autonat" ->
                        "try 'starling netcheck' or 'starling simulate nat-matrix'";
                    case "relay" -> "try 'starling seed --relay'";
                    case "bootstrap", "rendezvous", "server" -> "try 'starling seed'";
                    case "gossip", "epidemic", "broadcast" -> "try 'starling simulate gossip' or 'starling topic'";
                    case "pubsub", "gossipsub" -> "try 'starling topic', 'starling subscribe' or 'starling publish'";
                    case "tree", "spanning-tree", "stp", "plumtree" -> "try 'starling simulate tree'";
                    case "flood", "flooding" -> "try 'starling simulate flood'";
                    case "membership", "swim", "hyparview" -> "try 'starling simulate membership'";
                    case "snapshot", "chandy-lamport", "lai-yang" ->
                        "try 'starling testbed' or 'starling simulate snapshots'";
                    case "trace", "tracing", "zipkin", "jaeger", "opentelemetry" ->
                        "try 'starling testbed' or 'starling testbed trace'";
                    case "lesson", "demo", "tutorial", "learn" -> "try 'starling testbed'";
                    case "scenario" -> "try 'starling testbed scenarios'";
                    case "srp", "stream-relay", "group", "offline" ->
                        "try 'starling subscribe', 'starling publish' or 'starling simulate srp'";
                    case "cursor-chat", "room", "video", "voice", "webrtc", "whiteboard", "crdt", "yjs" ->
                        "try 'starling cursors'";
                    case "tunnel", "ssh", "proxy", "vpn", "port-forward" ->
                        "try 'starling expose' or 'starling forward'";
                    case "bittorrent", "magnet" -> "try 'starling torrent get' or 'starling torrent seed'";
                    case "file", "share", "transfer", "wormhole", "upload", "download" ->
                        "try 'starling send' or 'starling get'";
                    case "search" -> "try 'starling gnutella', 'starling napster' or 'starling find'";
                    case "bitswap", "cid", "gateway" -> "try 'starling ipfs'";
                    case "ipns" -> "try 'starling name'";
                    case "libp2p", "quic" -> "try 'starling host' or 'starling ping'";
                    case "boinc", "wasm", "job" -> "try 'starling compute' or 'starling volunteer'";
                    case "daemon" -> "try 'starling up' or 'starling service'";
                    case "game" ->
                        "the game is the program in examples/tug-of-war, whose players meet through 'starling seed'";
                    default -> null;
                });
    }
}

/**
 * The single module that an application needs. {@code requires dev.starling;} provides the peer API, the real world and
 * the simulated world.
 *
 * <pre>{@code
 * try (World world = RealWorld.open()) {
 *     Peer peer = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
 *     peer.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(1024)));
 *     world.awaitClose();
 * }
 * }</pre>
 */
module dev.starling {
    requires static transitive org.jspecify;
    requires transitive dev.starling.documents;
    requires transitive dev.starling.ipfs;
    requires transitive dev.starling.seed;
    requires transitive dev.starling.services;
    requires transitive dev.starling.simulator;
    requires transitive dev.starling.spaces;
    requires transitive dev.starling.torrent;
    requires transitive dev.starling.tunnels;

    exports dev.starling.net.files;
}

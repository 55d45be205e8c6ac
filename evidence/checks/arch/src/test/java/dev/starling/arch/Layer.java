package dev.starling.arch;

import static java.util.Comparator.comparingInt;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a class may depend on. The POMs order whole modules; layers also divide a feature's module into its state machines, its code for
 * both worlds, and its disk and web code. A class belongs to the layer that lists the longest prefix of its name.
 */
enum Layer {
    CORE("core config encoding identity internal.core", "org.bouncycastle", "javax.crypto", "tools.jackson.core"),
    /** The state machines of protocols, with their values. */
    PROTOCOLS("""
            libp2p internal.nat internal.srp internal.libp2p internal.quic
            document internal.documents spaces.Role internal.spaces
            transfer.Code transfer.Hints transfer.TransitAddress internal.transfer.wormhole
            internal.ipfs.bitswap internal.ipfs.exchange.ProviderRecord internal.ipfs.ipld internal.ipfs.unixfs
            internal.torrent
            internal.webrtc.datachannel internal.webrtc.dtls internal.webrtc.ice internal.webrtc.sctp internal.webrtc.sdp
            programs.jobs.WorkRules internal.programs.work overlay.snapshot
            """, "tools.jackson.core", "javax.xml.stream"),
    /** The state machines that exist for study. */
    OVERLAYS("overlay filesharing.gnutella filesharing.napster filesharing.keyword"),
    /** The differences between operating systems. */
    PLATFORM("internal.host.platform"),
    /** The host, and the features' code for both worlds. */
    PEER("""
            peer datagram dht reach resumable topics internal.host internal.groups
            documents internal.documents.commits transfer internal.transfer ipfs internal.ipfs net.torrent.TorrentSource internal.torrent.client
            webrtc internal.webrtc
            """),
    SERVICES("http rpc sockets internal.services", "tools.jackson.core", "javax.net", "com.sun.net.httpserver"),
    /** The real world, and the features' disk and web code. */
    NET("""
            net internal.sockets internal.http internal.store internal.host.errno
            transfer.DownloadFolder internal.transfer.disk internal.transfer.web
            internal.documents.web internal.ipfs.disk internal.ipfs.gateway internal.torrent.disk internal.torrent.access node.control
            """, "*"),
    /** The API and the driver of spaces, which run in both worlds, and also read and write the files that a user names. */
    SPACES("spaces"),
    SEED("seed internal.seed"),
    SIM("sim internal.simulator lab.crowd"),
    TRACE("testbed.trace", "*"),
    MICROMETER("micrometer", "io.micrometer"),
    INSPECTOR("inspector internal.inspector", "tools.jackson.core"),
    JUNIT("junit internal.junit", "org.junit", "org.opentest4j", "org.objectweb.asm"),
    /** Applications that run in either world. */
    PROGRAMS("""
            programs internal.programs node.rooms overlay.live
            filesharing.transfer filesharing.gnutella.live filesharing.napster.live
            """),
    /** The profile, the files of jobs, and monitoring. */
    NODE("node internal.programs.local", "org.tomlj", "io.prometheus", "com.sun.management", "jdk.management"),
    /** The process that runs WebAssembly programs. */
    COMPUTE("compute internal.programs.wasm", "com.dylibso.chicory"),
    LAB("lab", "org.knowm.xchart"),
    /** The laboratory's runs on several machines. */
    CLUSTER("lab.cluster", "com.hazelcast"),
    TESTBED("testbed", "*"),
    COMMANDS("cli study", "*");

    /** The layers of state machines, which know no world. */
    static final Set<Layer> MACHINES = EnumSet.of(CORE, PROTOCOLS, OVERLAYS);

    private static final Map<String, Layer> BY_PREFIX = Arrays.stream(values())
            .flatMap(layer -> layer.names.stream().map(name -> Map.entry(name + ".", layer)))
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

    /** Packages and classes, without the root package. */
    private final List<String> names;
    /** The package prefixes of the libraries that it may use besides the JDK. A star allows any. */
    final List<String> libraries;

    Layer(String names, String... libraries) {
        this.names = List.of(names.strip().split("\\s+"));
        this.libraries = List.of(libraries);
    }

    /** Returns the other layers that this one may import. */
    Set<Layer> mayImport() {
        return switch (this) {
            case CORE, COMPUTE -> EnumSet.noneOf(Layer.class);
            case PROTOCOLS, TRACE -> EnumSet.of(CORE);
            case OVERLAYS, PEER -> EnumSet.of(PROTOCOLS, CORE);
            case PLATFORM -> EnumSet.of(PEER);
            case NET -> EnumSet.of(PLATFORM, PEER, PROTOCOLS, CORE);
            case SPACES -> EnumSet.of(NET, PEER, PROTOCOLS, CORE);
            case SIM, MICROMETER, SERVICES -> EnumSet.of(PEER, PROTOCOLS, CORE);
            case PROGRAMS -> EnumSet.of(PEER, OVERLAYS, COMPUTE, PROTOCOLS, CORE);
            case NODE -> EnumSet.of(PLATFORM, SPACES, NET, PROGRAMS, COMPUTE, PEER, PROTOCOLS, CORE);
            case SEED -> EnumSet.of(PLATFORM, NET, PEER, PROTOCOLS, CORE);
            case JUNIT -> EnumSet.of(PLATFORM, INSPECTOR, SEED, SIM, PEER, PROTOCOLS, CORE);
            case INSPECTOR -> EnumSet.of(NET, SIM, PEER, PROTOCOLS, CORE);
            case LAB -> EnumSet.of(PLATFORM, SIM, PEER, OVERLAYS, PROTOCOLS, CORE);
            case CLUSTER -> EnumSet.of(LAB, CORE);
            case TESTBED ->
                EnumSet.of(
                        PLATFORM, INSPECTOR, SPACES, PROGRAMS, LAB, SIM, NET, PEER, OVERLAYS, TRACE, PROTOCOLS, CORE);
            // Another rule allows each world in only one class.
            case COMMANDS -> EnumSet.complementOf(EnumSet.of(OVERLAYS, SERVICES, MICROMETER, INSPECTOR, JUNIT));
        };
    }

    /** Returns the layer of a class below the package {@code root}. */
    static Optional<Layer> of(String className, String root) {
        if (!className.startsWith(root + ".")) {
            return Optional.empty();
        }
        String name = className.substring(root.length() + 1).replace('$', '.') + ".";
        return BY_PREFIX.keySet().stream()
                .filter(name::startsWith)
                .max(comparingInt(String::length))
                .map(BY_PREFIX::get);
    }
}

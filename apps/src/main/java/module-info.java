/** The {@code starling} command line. */
@SuppressWarnings("requires-automatic") // Jedis and Conscrypt have no module descriptor yet.
module dev.starling.apps {
    requires static transitive org.jspecify;
    requires dev.starling.chat;
    requires dev.starling.cluster;
    requires dev.starling.compute;
    requires dev.starling.net;
    requires dev.starling.node;
    requires dev.starling.seed;
    requires dev.starling.testbed;
    requires dev.starling.trace;
    requires dev.starling.webrtc;
    requires info.picocli;
    requires io.nayuki.qrcodegen;
    requires java.logging;
    requires jdk.management;
    requires jdk.unsupported;
    requires org.conscrypt;
    requires org.jline.reader;
    requires redis.clients.jedis;
    requires tools.jackson.core;
    requires tools.jackson.databind;

    opens dev.starling.cli to
            info.picocli;
    opens dev.starling.cli.address to
            info.picocli;
    opens dev.starling.cli.bench to
            info.picocli;
    opens dev.starling.cli.compute to
            info.picocli;
    opens dev.starling.cli.dht to
            info.picocli;
    opens dev.starling.cli.frame to
            info.picocli;
    opens dev.starling.cli.group to
            info.picocli;
    opens dev.starling.cli.host to
            info.picocli;
    opens dev.starling.cli.identity to
            info.picocli;
    opens dev.starling.cli.interop to
            info.picocli;
    opens dev.starling.cli.ipfs to
            info.picocli;
    opens dev.starling.cli.key to
            info.picocli;
    opens dev.starling.cli.netcheck to
            info.picocli;
    opens dev.starling.cli.seed to
            info.picocli;
    opens dev.starling.cli.transfer to
            info.picocli;
    opens dev.starling.cli.session to
            info.picocli;
    opens dev.starling.cli.sharing to
            info.picocli;
    opens dev.starling.cli.simulate to
            info.picocli;
    opens dev.starling.cli.testbed to
            info.picocli;
    opens dev.starling.cli.topic to
            info.picocli;
    opens dev.starling.cli.torrent to
            info.picocli;
    opens dev.starling.cli.tunnel to
            info.picocli;
    opens dev.starling.cli.up to
            info.picocli;
}

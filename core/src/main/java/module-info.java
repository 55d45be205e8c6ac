/** Machines, the environment they run in, encodings and identities. Knows no protocol and no world. */
@SuppressWarnings("module") // the targets of the qualified export are built later
module dev.starling.core {
    requires static transitive org.jspecify;
    requires org.bouncycastle.provider;

    exports dev.starling.core;
    exports dev.starling.encoding;
    exports dev.starling.identity;
    exports dev.starling.retry to
            dev.starling.documents,
            dev.starling.host,
            dev.starling.libp2p;
    exports dev.starling.tables;
    exports dev.starling.text;
}

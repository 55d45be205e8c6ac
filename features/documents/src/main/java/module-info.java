/** Shared documents: a CRDT that is compatible with Yjs, its replication between peers, and rooms for browsers. */
module dev.starling.documents {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;

    exports dev.starling.document;
    exports dev.starling.document.sync;
    exports dev.starling.document.wire;
    exports dev.starling.rooms;
    exports dev.starling.documents;
}

/** Shared documents: a CRDT that is compatible with Yjs, its replication between peers, and rooms for browsers. */
module dev.starling.documents {
    requires static transitive org.jspecify;
    requires transitive dev.starling.http;

    exports dev.starling.document;
    exports dev.starling.documents;
    exports dev.starling.net.web;
}

/** Shared documents: a CRDT that is compatible with Yjs, its replication between peers, and rooms for browsers. */
@SuppressWarnings("module") // The target of the qualified exports is compiled later.
module dev.starling.documents {
    requires static transitive org.jspecify;
    requires transitive dev.starling.http;

    exports dev.starling.document;
    exports dev.starling.documents;
    exports dev.starling.net.web;
    exports dev.starling.internal.documents.commits to
            dev.starling.spaces;
    exports dev.starling.internal.documents.sync to
            dev.starling.spaces;
    exports dev.starling.internal.documents.wire to
            dev.starling.spaces;
}

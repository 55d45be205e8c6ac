/** Spaces: shared documents with members, keys and keepers. */
module dev.starling.spaces {
    requires static transitive org.jspecify;
    requires transitive dev.starling.documents;
    requires dev.starling.transfer;

    exports dev.starling.spaces;
}

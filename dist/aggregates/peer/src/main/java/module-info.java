/** An aggregate of the peer API and all features that build on it. It contains no code. */
module dev.starling.peer {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires transitive dev.starling.protocols;
}

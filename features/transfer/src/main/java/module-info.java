/** File transfer by a short code, compatible with magic-wormhole: client, mailbox server and transit relay. */
module dev.starling.transfer {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires tools.jackson.core;

    exports dev.starling.wormhole;
    exports dev.starling.wormhole.mailbox;
    exports dev.starling.wormhole.transit;
    exports dev.starling.transfer;
}

/** File transfer by a short code, compatible with magic-wormhole: client, mailbox server and transit relay. */
@SuppressWarnings("module") // The modules named in the qualified exports are built after this one.
module dev.starling.transfer {
    requires static transitive org.jspecify;
    requires transitive dev.starling.host;
    requires tools.jackson.core;

    exports dev.starling.wormhole;
    exports dev.starling.wormhole.mailbox;
    exports dev.starling.wormhole.transit;
    exports dev.starling.transfer;
    exports dev.starling.transfer.address to
            dev.starling.apps,
            dev.starling.chat,
            dev.starling.seed;
    exports dev.starling.wormhole.json to
            dev.starling.apps,
            dev.starling.chat;
}

/** Chat rooms with file transfer, and rooms that browsers join by WebRTC. */
@SuppressWarnings("module") // The modules named in the qualified exports are built after this one.
module dev.starling.chat {
    requires static transitive org.jspecify;
    requires transitive dev.starling.documents;
    requires transitive dev.starling.transfer;
    requires transitive dev.starling.webrtc;

    exports dev.starling.chat to
            dev.starling.apps;
    exports dev.starling.chat.browser to
            dev.starling.apps;
}

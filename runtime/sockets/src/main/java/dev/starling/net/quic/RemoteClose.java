package dev.starling.net.quic;

import dev.starling.mux.ErrorCodes;

/** The content of the remote peer's CONNECTION_CLOSE frame. */
record RemoteClose(boolean byApplication, long code, String reason) {
    String text() {
        String code = byApplication ? ErrorCodes.ofConnection(this.code) : "QUIC error " + this.code;
        return "the other side has closed the connection (" + code + (reason.isEmpty() ? ")" : ", \"" + reason + "\")");
    }
}

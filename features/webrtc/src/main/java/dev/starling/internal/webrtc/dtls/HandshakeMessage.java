package dev.starling.internal.webrtc.dtls;

import dev.starling.internal.libp2p.security.struct.TlsStructWriter;

/** A whole handshake message (RFC 6347 §4.2.2). */
record HandshakeMessage(int type, int sequence, byte[] body) {
    static final int HELLO_REQUEST = 0;
    static final int CLIENT_HELLO = 1;
    static final int SERVER_HELLO = 2;
    static final int HELLO_VERIFY_REQUEST = 3;
    static final int CERTIFICATE = 11;
    static final int SERVER_KEY_EXCHANGE = 12;
    static final int CERTIFICATE_REQUEST = 13;
    static final int SERVER_HELLO_DONE = 14;
    static final int CERTIFICATE_VERIFY = 15;
    static final int CLIENT_KEY_EXCHANGE = 16;
    static final int FINISHED = 20;

    /** Returns the message as a single fragment, which is also its form in the transcript (§4.2.6). */
    byte[] encoded() {
        return new TlsStructWriter()
                .number(1, type)
                .number(3, body.length)
                .number(2, sequence)
                .number(3, 0)
                .opaque(3, body)
                .toArray();
    }
}

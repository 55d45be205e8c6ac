package dev.starling.internal.libp2p.security.handshake;

/**
 * A fatal error in a handshake or in the record layer. It is thrown only inside this module and becomes a {@code Fail}
 * output.
 */
public class SecureChannelException extends Exception {
    private static final long serialVersionUID = 1L;

    public final String code;

    public SecureChannelException(String code, String reason) {
        // The stack trace is omitted, because the remote peer controls how often this is thrown.
        super(reason, null, false, false);
        this.code = code;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}

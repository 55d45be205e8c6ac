package dev.starling.secure;

/**
 * A fatal error in a handshake or in the record layer. It is thrown only inside this package and becomes a {@code Fail}
 * output.
 */
class SecureChannelException extends Exception {
    private static final long serialVersionUID = 1L;

    final String code;

    SecureChannelException(String code, String reason) {
        // The stack trace is omitted, because the remote peer controls how often this is thrown.
        super(reason, null, false, false);
        this.code = code;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}

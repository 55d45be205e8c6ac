package dev.starling.internal.nat.stun;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/**
 * A STUN attribute with an uninterpreted value. The constants are the types from RFC 8489 (§18.3), RFC 5780 (§7), RFC
 * 8656 (§18) and RFC 8445 (§20.2).
 *
 * @param type 0 to 65535; types below 0x8000 are comprehension-required
 * @param value the value without padding, of at most 65,535 bytes
 */
public record StunAttribute(int type, Bytes value) {
    public static final int MAPPED_ADDRESS = 0x0001;
    public static final int CHANGE_REQUEST = 0x0003;
    /** A type from RFC 3489, for legacy clients. */
    public static final int SOURCE_ADDRESS = 0x0004;
    /** A type from RFC 3489, for legacy clients. */
    public static final int CHANGED_ADDRESS = 0x0005;

    public static final int USERNAME = 0x0006;
    public static final int MESSAGE_INTEGRITY = 0x0008;
    public static final int ERROR_CODE = 0x0009;
    public static final int UNKNOWN_ATTRIBUTES = 0x000a;
    public static final int CHANNEL_NUMBER = 0x000c;
    public static final int LIFETIME = 0x000d;
    public static final int XOR_PEER_ADDRESS = 0x0012;
    public static final int DATA = 0x0013;
    public static final int REALM = 0x0014;
    public static final int NONCE = 0x0015;
    public static final int XOR_RELAYED_ADDRESS = 0x0016;
    public static final int REQUESTED_ADDRESS_FAMILY = 0x0017;
    public static final int EVEN_PORT = 0x0018;
    public static final int REQUESTED_TRANSPORT = 0x0019;
    public static final int DONT_FRAGMENT = 0x001a;
    public static final int MESSAGE_INTEGRITY_SHA256 = 0x001c;
    public static final int PASSWORD_ALGORITHM = 0x001d;
    public static final int USERHASH = 0x001e;
    public static final int XOR_MAPPED_ADDRESS = 0x0020;
    public static final int RESERVATION_TOKEN = 0x0022;
    public static final int PRIORITY = 0x0024;
    public static final int USE_CANDIDATE = 0x0025;
    public static final int PADDING = 0x0026;
    public static final int RESPONSE_PORT = 0x0027;
    public static final int ADDITIONAL_ADDRESS_FAMILY = 0x8000;
    public static final int ADDRESS_ERROR_CODE = 0x8001;
    public static final int PASSWORD_ALGORITHMS = 0x8002;
    public static final int ALTERNATE_DOMAIN = 0x8003;
    public static final int ICMP = 0x8004;
    public static final int SOFTWARE = 0x8022;
    public static final int ALTERNATE_SERVER = 0x8023;
    public static final int FINGERPRINT = 0x8028;
    public static final int ICE_CONTROLLED = 0x8029;
    public static final int ICE_CONTROLLING = 0x802a;
    public static final int RESPONSE_ORIGIN = 0x802b;
    public static final int OTHER_ADDRESS = 0x802c;

    private static final int OPTIONAL = 0x8000;
    private static final int TYPE_MAX = 0xffff;
    private static final int VALUE_BYTES_MAX = 0xffff;
    private static final int REASON_BYTES_MAX = 763;

    public StunAttribute {
        if (type < 0 || type > TYPE_MAX) {
            throw new IllegalArgumentException("the attribute type must be 0 to 65535, not " + type);
        }
        if (value.length() > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "an attribute value must have at most 65535 bytes, not " + value.length());
        }
    }

    /**
     * Returns whether the attribute is comprehension-required, so that a receiver that does not know it must reject the
     * message (RFC 8489 §14).
     */
    public boolean required() {
        return type < OPTIONAL;
    }

    /** Returns a UTF-8 text attribute, such as SOFTWARE, USERNAME, REALM or NONCE. */
    public static StunAttribute text(int type, String text) {
        return new StunAttribute(type, Bytes.utf8(text));
    }

    /** Returns a 32-bit attribute, such as CHANGE-REQUEST, PRIORITY or LIFETIME. */
    public static StunAttribute number(int type, int value) {
        return new StunAttribute(type, StunFields.u32(value));
    }

    /** Returns an attribute with a 16-bit number and two reserved bytes: RESPONSE-PORT or CHANNEL-NUMBER. */
    public static StunAttribute port(int type, int port) {
        return number(type, port << 16);
    }

    /** Returns a plain address attribute: MAPPED-ADDRESS, RESPONSE-ORIGIN or OTHER-ADDRESS. */
    public static StunAttribute address(int type, Endpoint address) {
        return new StunAttribute(type, StunFields.address(address, Bytes.EMPTY));
    }

    /**
     * Returns an XOR-encoded address attribute, which middleboxes do not recognize and rewrite: XOR-MAPPED-ADDRESS or
     * one of TURN's addresses (RFC 8489 §14.2).
     */
    public static StunAttribute xorAddress(int type, Endpoint address, Bytes transaction) {
        return new StunAttribute(type, StunFields.address(address, StunFields.mask(transaction)));
    }

    /**
     * Returns an ERROR-CODE attribute.
     *
     * @param code 300 to 699
     * @param reason the human-readable reason phrase
     */
    public static StunAttribute error(int code, String reason) {
        if (code < 300 || code > 699) {
            throw new IllegalArgumentException("the error code must be 300 to 699, not " + code);
        }
        Bytes text = Bytes.utf8(reason);
        if (text.length() > REASON_BYTES_MAX) {
            throw new IllegalArgumentException("the reason phrase must have at most 763 bytes, not " + text.length());
        }
        return new StunAttribute(ERROR_CODE, Bytes.concat(StunFields.u32((code / 100) << 8 | (code % 100)), text));
    }

    /** Returns an UNKNOWN-ATTRIBUTES attribute, which lists the causes of a 420 error. */
    public static StunAttribute unknown(List<Integer> types) {
        byte[] all = new byte[2 * types.size()];
        for (int i = 0; i < types.size(); i++) {
            StunFields.putU16(all, 2 * i, types.get(i));
        }
        return new StunAttribute(UNKNOWN_ATTRIBUTES, Bytes.wrap(all));
    }
}

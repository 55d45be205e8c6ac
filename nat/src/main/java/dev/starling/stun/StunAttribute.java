package dev.starling.stun;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;

/**
 * An attribute: a type and what it holds, whatever that is. The constants are the types of RFC 8489 (§18.3), RFC 5780 (§7), RFC 8656
 * (§18) and RFC 8445 (§20.2).
 *
 * @param type 0…65535; below 0x8000 whoever does not know it must not go on
 * @param value without padding, at most 65,535 bytes
 */
public record StunAttribute(int type, Bytes value) {
    public static final int MAPPED_ADDRESS = 0x0001;
    public static final int CHANGE_REQUEST = 0x0003;
    /** RFC 3489, for clients of that age. */
    public static final int SOURCE_ADDRESS = 0x0004;
    /** RFC 3489, for clients of that age. */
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
            throw new IllegalArgumentException("the type of an attribute lies in 0…65535, not " + type);
        }
        if (value.length() > VALUE_BYTES_MAX) {
            throw new IllegalArgumentException("an attribute has at most 65535 bytes, not " + value.length());
        }
    }

    /** Whether a request with it is to be refused by those who do not know it (RFC 8489 §14). */
    public boolean required() {
        return type < OPTIONAL;
    }

    /** A text in UTF-8, such as SOFTWARE, USERNAME, REALM or NONCE. */
    public static StunAttribute text(int type, String text) {
        return new StunAttribute(type, Bytes.utf8(text));
    }

    /** Four bytes: CHANGE-REQUEST, PRIORITY, LIFETIME and the like. */
    public static StunAttribute number(int type, int value) {
        return new StunAttribute(type, Wire.u32(value));
    }

    /** A port and two bytes that are reserved: RESPONSE-PORT, CHANNEL-NUMBER. */
    public static StunAttribute port(int type, int port) {
        return number(type, port << 16);
    }

    /** An address as it is: MAPPED-ADDRESS, RESPONSE-ORIGIN, OTHER-ADDRESS. */
    public static StunAttribute address(int type, Endpoint address) {
        return new StunAttribute(type, Wire.address(address, Bytes.EMPTY));
    }

    /** An address that no box on the way recognises and rewrites: XOR-MAPPED-ADDRESS and those of TURN (RFC 8489 §14.2). */
    public static StunAttribute xorAddress(int type, Endpoint address, Bytes transaction) {
        return new StunAttribute(type, Wire.address(address, Wire.mask(transaction)));
    }

    /**
     * ERROR-CODE.
     *
     * @param code 300…699
     * @param reason for people
     */
    public static StunAttribute error(int code, String reason) {
        if (code < 300 || code > 699) {
            throw new IllegalArgumentException("an error code lies in 300…699, not " + code);
        }
        Bytes text = Bytes.utf8(reason);
        if (text.length() > REASON_BYTES_MAX) {
            throw new IllegalArgumentException("a reason has at most 763 bytes, not " + text.length());
        }
        return new StunAttribute(ERROR_CODE, Bytes.concat(Wire.u32((code / 100) << 8 | (code % 100)), text));
    }

    /** UNKNOWN-ATTRIBUTES: why a request is refused with 420. */
    public static StunAttribute unknown(List<Integer> types) {
        byte[] all = new byte[2 * types.size()];
        for (int i = 0; i < types.size(); i++) {
            Wire.putU16(all, 2 * i, types.get(i));
        }
        return new StunAttribute(UNKNOWN_ATTRIBUTES, Bytes.wrap(all));
    }
}

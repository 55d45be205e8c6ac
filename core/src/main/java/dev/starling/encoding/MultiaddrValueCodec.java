package dev.starling.encoding;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.io.ByteArrayOutputStream;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The text and binary codecs for the values of multiaddr components. Each codec throws an
 * {@link IllegalArgumentException} for bytes whose text form would not parse back to the same bytes.
 */
@SuppressWarnings("ImmutableEnumChecker") // The functions are stateless.
enum MultiaddrValueCodec {
    NONE(0, text -> Bytes.EMPTY, bytes -> "", bytes -> {}),
    IPV4(
            4,
            MultiaddrValueCodec::parseIpv4,
            bytes -> IpAddress.of(bytes.backingArray()).toString(),
            bytes -> {}),
    IPV6(16, MultiaddrValueCodec::parseIpv6, MultiaddrValueCodec::formatIpv6, bytes -> {}),
    PORT(2, text -> bigEndian(decimal(text, 65535), 2), bytes -> Long.toString(number(bytes, 0, 2)), bytes -> {}),
    PREFIX_LENGTH(
            1,
            text -> bigEndian(decimal(text, 128), 1),
            bytes -> Long.toString(number(bytes, 0, 1)),
            MultiaddrValueCodec::checkPrefixLength),
    /** An unsigned 64-bit number. */
    NUMBER(8, MultiaddrValueCodec::parseNumber, bytes -> Long.toUnsignedString(number(bytes, 0, 8)), bytes -> {}),
    TEXT(MultiaddrValueCodec.VARIABLE, MultiaddrValueCodec::utf8, Bytes::text, MultiaddrValueCodec::checkText),
    DOMAIN(MultiaddrValueCodec.VARIABLE, MultiaddrValueCodec::utf8, Bytes::text, MultiaddrValueCodec::checkDomain),
    PATH(MultiaddrValueCodec.VARIABLE, MultiaddrValueCodec::utf8, Bytes::text, MultiaddrValueCodec::checkPath),
    PEER_ID(
            MultiaddrValueCodec.VARIABLE,
            text -> PeerId.parse(text).bytes(),
            bytes -> PeerId.of(bytes).toString(),
            PeerId::of),
    HASH(MultiaddrValueCodec.VARIABLE, Multibase::decode, Multibase.BASE64_URL::encode, Multihash::of),
    PERCENT_CODED(
            MultiaddrValueCodec.VARIABLE,
            MultiaddrValueCodec::parsePercentCoded,
            MultiaddrValueCodec::formatPercentCoded,
            MultiaddrValueCodec::checkNotEmpty),
    /** A 10-byte host and a 2-byte port. */
    ONION2(12, text -> parseOnion(text, 16), MultiaddrValueCodec::formatOnion, MultiaddrValueCodec::checkOnion),
    /** A 35-byte host and a 2-byte port. */
    ONION3(37, text -> parseOnion(text, 56), MultiaddrValueCodec::formatOnion, MultiaddrValueCodec::checkOnion),
    GARLIC64(
            MultiaddrValueCodec.VARIABLE,
            MultiaddrValueCodec::parseGarlic64,
            MultiaddrValueCodec::formatGarlic64,
            MultiaddrValueCodec::checkGarlic64),
    GARLIC32(
            MultiaddrValueCodec.VARIABLE,
            Multibase.BASE32::decodeDigits,
            Multibase.BASE32::encodeDigits,
            MultiaddrValueCodec::checkGarlic32);

    /** The {@code size} of a value that is prefixed with its length. */
    static final int VARIABLE = -1;

    private static final Bytes MAPPED_PREFIX = Bytes.fromHex("00000000000000000000ffff");
    private static final int DOMAIN_BYTES_MAX = 253;
    private static final int GARLIC64_BYTES_MIN = 386;
    /** The unreserved characters of RFC 3986 §2.3. */
    private static final String UNRESERVED = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";

    /** The length of the value in bytes, or {@link #VARIABLE}. */
    final int size;

    private final Function<String, Bytes> parse;
    private final Function<Bytes, String> format;
    private final Consumer<Bytes> check;

    MultiaddrValueCodec(
            int size, Function<String, Bytes> parse, Function<Bytes, String> format, Consumer<Bytes> check) {
        this.size = size;
        this.parse = parse;
        this.format = format;
        this.check = check;
    }

    Bytes parse(String text) {
        Bytes bytes = parse.apply(text);
        check(bytes);
        return bytes;
    }

    /** Formats bytes that have already passed {@link #check}. */
    String format(Bytes bytes) {
        return format.apply(bytes);
    }

    void check(Bytes bytes) {
        require(size == VARIABLE || bytes.length() == size, "expected " + size + " bytes, not " + bytes.length());
        check.accept(bytes);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    private static Bytes utf8(String text) {
        Bytes bytes = Bytes.utf8(text);
        // An unpaired surrogate has no UTF-8 encoding and would become a question mark.
        require(bytes.text().equals(text), "contains an unpaired surrogate");
        return bytes;
    }

    private static Bytes parseIpv4(String text) {
        require(text.indexOf(':') < 0, "an IPv6 address must follow /ip6/");
        return Bytes.wrap(IpAddress.parse(text).toArray());
    }

    private static Bytes parseIpv6(String text) {
        require(text.indexOf(':') >= 0, "not an IPv6 address; an IPv4 address must follow /ip4/");
        IpAddress ip = IpAddress.parse(text);
        // IpAddress reads ::ffff:a.b.c.d as IPv4, but the component is still sixteen bytes.
        return ip.v4() ? Bytes.concat(MAPPED_PREFIX, Bytes.wrap(ip.toArray())) : Bytes.wrap(ip.toArray());
    }

    private static String formatIpv6(Bytes bytes) {
        IpAddress ip = IpAddress.of(bytes.backingArray());
        return ip.v4() ? "::ffff:" + ip : ip.toString();
    }

    /** Parses a number that consists of ASCII digits only, without a sign or spaces. */
    private static long decimal(String text, int max) {
        long value = -1;
        if (!text.isEmpty() && text.length() <= 5) {
            value = 0;
            for (int i = 0; i < text.length() && value >= 0; i++) {
                int digit = text.charAt(i) - '0';
                value = digit < 0 || digit > 9 ? -1 : value * 10 + digit;
            }
        }
        require(value >= 0 && value <= max, "expected a number from 0 to " + max);
        return value;
    }

    private static Bytes parseNumber(String text) {
        require(text.matches("[0-9]{1,20}"), "expected a number from 0 to 2^64-1");
        try {
            return bigEndian(Long.parseUnsignedLong(text), 8);
        } catch (NumberFormatException tooLarge) {
            throw new IllegalArgumentException("expected a number from 0 to 2^64-1", tooLarge);
        }
    }

    private static Bytes bigEndian(long value, int length) {
        byte[] out = new byte[length];
        for (int i = 0; i < length; i++) {
            out[i] = (byte) (value >>> (8 * (length - 1 - i)));
        }
        return Bytes.wrap(out);
    }

    private static long number(Bytes bytes, int from, int to) {
        long value = 0;
        for (int i = from; i < to; i++) {
            value = value << 8 | (bytes.at(i) & 0xff);
        }
        return value;
    }

    private static void checkPrefixLength(Bytes bytes) {
        require(number(bytes, 0, 1) <= 128, "a prefix length must be from 0 to 128 bits");
    }

    private static void checkNotEmpty(Bytes bytes) {
        require(!bytes.isEmpty(), "must not be empty");
    }

    private static void checkText(Bytes bytes) {
        checkPlain(bytes);
        require(bytes.text().indexOf('/') < 0, "must not contain a slash");
    }

    private static void checkDomain(Bytes bytes) {
        checkText(bytes);
        require(bytes.length() <= DOMAIN_BYTES_MAX, "a domain name has at most " + DOMAIN_BYTES_MAX + " bytes");
    }

    private static void checkPath(Bytes bytes) {
        checkPlain(bytes);
        require(
                bytes.length() > 1 && bytes.at(0) == '/' && bytes.at(bytes.length() - 1) != '/',
                "a path begins with a slash and does not end in one");
    }

    /** Checks that the bytes are non-empty, valid UTF-8 without white space or control characters. */
    private static void checkPlain(Bytes bytes) {
        checkNotEmpty(bytes);
        String text = bytes.text();
        require(Bytes.utf8(text).equals(bytes), "not UTF-8");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            require(
                    !Character.isISOControl(c) && !Character.isWhitespace(c),
                    "contains a space or a control character");
        }
    }

    private static Bytes parsePercentCoded(String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        byte[] in = utf8(text).backingArray();
        for (int i = 0; i < in.length; i++) {
            if (in[i] != '%') {
                out.write(in[i]);
                continue;
            }
            int high = i + 2 < in.length ? Character.digit(in[i + 1], 16) : -1;
            int low = i + 2 < in.length ? Character.digit(in[i + 2], 16) : -1;
            require(high >= 0 && low >= 0, "% is not followed by two hexadecimal digits");
            out.write(high << 4 | low);
            i += 2;
        }
        return Bytes.wrap(out.toByteArray());
    }

    private static String formatPercentCoded(Bytes bytes) {
        StringBuilder text = new StringBuilder(bytes.length() + 16);
        for (byte b : bytes.backingArray()) {
            boolean plain = UNRESERVED.indexOf(b) >= 0;
            if (plain) {
                text.append((char) b);
            } else {
                text.append(String.format(Locale.ROOT, "%%%02X", b & 0xff));
            }
        }
        return text.toString();
    }

    private static Bytes parseOnion(String text, int hostChars) {
        int colon = text.indexOf(':');
        require(colon == hostChars, "expected " + hostChars + " characters, a colon and a port");
        Bytes host = Multibase.BASE32.decodeDigits(text.substring(0, colon));
        return Bytes.concat(host, bigEndian(decimal(text.substring(colon + 1), 65535), 2));
    }

    private static String formatOnion(Bytes bytes) {
        int host = bytes.length() - 2;
        return Multibase.BASE32.encodeDigits(bytes.slice(0, host)) + ":" + number(bytes, host, bytes.length());
    }

    private static void checkOnion(Bytes bytes) {
        require(number(bytes, bytes.length() - 2, bytes.length()) > 0, "an onion port must not be 0");
    }

    // I2P writes base64 with - and ~ where RFC 4648 has + and /.
    private static Bytes parseGarlic64(String text) {
        require(
                text.indexOf('+') < 0 && text.indexOf('/') < 0,
                "an I2P address must use - and ~ in its base64 instead of + and /");
        return Multibase.BASE64_PAD.decodeDigits(text.replace('-', '+').replace('~', '/'));
    }

    private static String formatGarlic64(Bytes bytes) {
        return Multibase.BASE64_PAD.encodeDigits(bytes).replace('+', '-').replace('/', '~');
    }

    private static void checkGarlic64(Bytes bytes) {
        require(
                bytes.length() >= GARLIC64_BYTES_MIN,
                "an I2P destination has at least " + GARLIC64_BYTES_MIN + " bytes");
    }

    private static void checkGarlic32(Bytes bytes) {
        // The value is a 32-byte hash, or the longer address of an encrypted lease set.
        require(bytes.length() == 32 || bytes.length() >= 35, "an I2P address has 32 bytes, or at least 35");
    }
}

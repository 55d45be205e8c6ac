package dev.starling.cli.address;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A TURN server, and who we are to it, as people write it: {@code NAME:PASSWORD@HOST:PORT}, with or without {@code turn:} before it. A
 * password may have colons and at signs; a name that ends at some time has one colon after its digits.
 */
public record TurnServerAddress(String user, String password, UdpAddress at) {
    /** Reads what was typed. */
    public static final class Converter implements ITypeConverter<TurnServerAddress> {
        public Converter() {}

        @Override
        public TurnServerAddress convert(String text) {
            String bare = text.startsWith("turn:") ? text.substring("turn:".length()) : text;
            int at = bare.lastIndexOf('@');
            int colon = bare.indexOf(':');
            if (colon > 0 && bare.substring(0, colon).chars().allMatch(Character::isDigit)) {
                int second = bare.indexOf(':', colon + 1);
                colon = second < 0 || second > at ? colon : second;
            }
            if (colon < 1 || at < colon + 2) {
                throw new TypeConversionException(
                        "\"" + text + "\" is no TURN server; expected NAME:PASSWORD@HOST:PORT");
            }
            return new TurnServerAddress(
                    bare.substring(0, colon), bare.substring(colon + 1, at), UdpAddress.parse(bare.substring(at + 1)));
        }
    }
}

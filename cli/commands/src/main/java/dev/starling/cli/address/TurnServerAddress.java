package dev.starling.cli.address;

import dev.starling.cli.frame.CliCommand;
import dev.starling.internal.core.text.Texts;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A TURN server with credentials, written as {@code NAME:PASSWORD@HOST:PORT} with an optional {@code turn:} prefix. The
 * password may contain colons and at signs. A time-limited user name has one colon after its timestamp. {@code HOST:PORT} alone is
 * the server of a seed, which issues the credentials; the user and the password are then empty.
 */
public record TurnServerAddress(String user, String password, UdpAddress at) {
    public boolean hasUser() {
        return !user.isEmpty();
    }

    /** Returns whether a command has a seed that it can ask for credentials. */
    public static boolean hasSeed(CliCommand command) {
        return command.given().contains("--bootstrap")
                || command.configuration().provides("--bootstrap");
    }

    /** Parses the option's value. */
    public static final class Converter implements ITypeConverter<TurnServerAddress> {
        public Converter() {}

        @Override
        public TurnServerAddress convert(String text) {
            // RFC 7065 lets the URI name its transport, and the lists of providers usually do.
            String bare = Texts.pasted(text).replaceFirst("^turn:", "").replaceFirst("\\?transport=udp$", "");
            int at = bare.lastIndexOf('@');
            if (at < 0 && UdpAddress.isAddress(bare)) {
                return new TurnServerAddress("", "", UdpAddress.parse(bare));
            }
            int colon = bare.indexOf(':');
            if (colon > 0 && bare.substring(0, colon).chars().allMatch(Character::isDigit)) {
                int second = bare.indexOf(':', colon + 1);
                colon = second < 0 || second > at ? colon : second;
            }
            if (colon < 1 || at < colon + 2) {
                throw new TypeConversionException(
                        "\"" + text + "\" is not a valid TURN server; expected NAME:PASSWORD@HOST:PORT");
            }
            return new TurnServerAddress(
                    bare.substring(0, colon), bare.substring(colon + 1, at), UdpAddress.parse(bare.substring(at + 1)));
        }
    }
}

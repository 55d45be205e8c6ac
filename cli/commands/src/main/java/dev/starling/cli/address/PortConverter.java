package dev.starling.cli.address;

import dev.starling.internal.core.util.Ports;
import java.util.Arrays;
import java.util.function.ToIntFunction;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/** Parses an option's local port, where 0 means any free one. */
public final class PortConverter implements ITypeConverter<Integer> {
    /** The value of a port that is turned off. */
    public static final int OFF = -1;

    public PortConverter() {}

    @Override
    public Integer convert(String text) {
        return convert(text, Ports::parse, "; 0 picks a free port");
    }

    /** Returns whether an option takes a port. */
    public static boolean isUsedBy(OptionSpec option) {
        return Arrays.stream(option.converters())
                .anyMatch(one -> one instanceof PortConverter || one instanceof OrOff || one instanceof Remote);
    }

    private static int convert(String text, ToIntFunction<String> parser, String advice) {
        try {
            return parser.applyAsInt(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage() + advice);
        }
    }

    /** Also accepts {@code off}. */
    public static final class OrOff implements ITypeConverter<Integer> {
        public OrOff() {}

        @Override
        public Integer convert(String text) {
            return text.equals("off") ? OFF : PortConverter.convert(text, Ports::parse, ", or off");
        }
    }

    /** Parses the port of a server to connect to. */
    public static final class Remote implements ITypeConverter<Integer> {
        public Remote() {}

        @Override
        public Integer convert(String text) {
            return PortConverter.convert(text, Ports::parseRemote, "");
        }
    }
}

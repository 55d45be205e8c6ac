package dev.starling.cli.frame;

import dev.starling.peer.PeerException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A converter whose parser reports an invalid value as the library does. picocli adds the option's name to the message. */
public interface Parser<T> extends ITypeConverter<T> {
    /** Parses a value, or throws an {@link IllegalArgumentException} or a {@link PeerException} that names it and the remedy. */
    T read(String text);

    @Override
    default T convert(String text) {
        try {
            return read(text);
        } catch (IllegalArgumentException | PeerException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}

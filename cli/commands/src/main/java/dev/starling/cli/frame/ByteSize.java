package dev.starling.cli.frame;

import dev.starling.internal.core.text.Sizes;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses byte counts with {@link Sizes}. */
public final class ByteSize implements ITypeConverter<Long> {
    ByteSize() {}

    @Override
    public Long convert(String text) {
        try {
            return Sizes.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}

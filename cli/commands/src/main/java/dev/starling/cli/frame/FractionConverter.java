package dev.starling.cli.frame;

import dev.starling.internal.core.text.Shares;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a fraction or a percentage with {@link Shares}. */
public final class FractionConverter implements ITypeConverter<Double> {
    FractionConverter() {}

    @Override
    public Double convert(String text) {
        try {
            return Shares.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}

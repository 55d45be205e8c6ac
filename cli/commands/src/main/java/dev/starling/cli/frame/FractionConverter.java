package dev.starling.cli.frame;

import dev.starling.internal.core.text.Shares;

/** Parses a fraction or a percentage with {@link Shares}. */
public final class FractionConverter implements Parser<Double> {
    FractionConverter() {}

    @Override
    public Double read(String text) {
        return Shares.parse(text);
    }
}

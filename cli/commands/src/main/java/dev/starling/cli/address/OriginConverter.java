package dev.starling.cli.address;

import dev.starling.cli.frame.Audited;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Checks the origin of web pages that may connect. */
public final class OriginConverter implements ITypeConverter<String>, Audited {
    public OriginConverter() {}

    @Override
    public String convert(String text) {
        if (!text.matches("\\*|https?://[^/]+")) {
            throw new TypeConversionException(
                    "it must look like https://example.org, without a path, or * for all; not \"" + text + "\"");
        }
        return text;
    }
}

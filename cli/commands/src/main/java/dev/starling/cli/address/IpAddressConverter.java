package dev.starling.cli.address;

import dev.starling.cli.frame.Audited;
import dev.starling.core.IpAddress;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses an IP address without a port. */
public final class IpAddressConverter implements ITypeConverter<IpAddress>, Audited {
    public IpAddressConverter() {}

    @Override
    public IpAddress convert(String text) {
        try {
            return IpAddress.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("it must be an IP address such as 192.0.2.7, not \"" + text + "\"");
        }
    }
}

package dev.starling.study.simulate;

import dev.starling.cli.address.UdpAddress;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.core.Endpoint;
import dev.starling.peer.PeerException;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The HOST:PORT address of a cluster member. Names are resolved when the address is used. */
record ClusterAddress(UdpAddress address) {
    private static final Pattern HOST_PORT = Pattern.compile("[^/]+:[0-9]+");

    /** Parses an option's value. */
    static final class Converter implements ITypeConverter<ClusterAddress> {
        Converter() {}

        @Override
        public ClusterAddress convert(String text) {
            try {
                if (HOST_PORT.matcher(text).matches()) {
                    return new ClusterAddress(UdpAddress.parse(text));
                }
            } catch (PeerException malformed) {
                // Reported below, because the parser's message lists forms that this option does not accept.
            }
            throw new TypeConversionException("\"" + text + "\" is not HOST:PORT, such as 192.0.2.7:5701");
        }
    }

    Endpoint endpoint(CommandEnvironment worlds) {
        return address.endpoint(worlds);
    }
}

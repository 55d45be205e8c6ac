package dev.starling.transfer;

/**
 * The TCP address of a transit relay, or of one side of a transfer.
 *
 * @param host an IP address or a host name
 * @param port the TCP port
 */
public record TransitAddress(String host, int port) {
    @Override
    public String toString() {
        return host + ":" + port;
    }
}

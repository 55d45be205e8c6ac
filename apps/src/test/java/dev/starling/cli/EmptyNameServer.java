package dev.starling.cli;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * A name server on loopback that answers every query with NXDOMAIN, so that commands under test do not depend on the machine's
 * resolver. It runs until the test JVM exits.
 */
final class EmptyNameServer {
    static final Endpoint ENDPOINT = start();

    private static final int MESSAGE_BYTES_MAX = 4096;
    /** The flags of a response (RFC 1035 §4.1.1): QR and RD in the first byte, RA and RCODE 3 in the second. */
    private static final short NXDOMAIN = (short) 0x8183;

    private EmptyNameServer() {}

    private static Endpoint start() {
        try {
            DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));
            Thread.ofPlatform().daemon().name("empty-name-server").start(() -> serve(socket));
            return new Endpoint(IpAddress.LOOPBACK, socket.getLocalPort());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void serve(DatagramSocket socket) {
        try (socket) {
            while (true) {
                byte[] message = new byte[MESSAGE_BYTES_MAX];
                DatagramPacket packet = new DatagramPacket(message, message.length);
                socket.receive(packet);
                ByteBuffer.wrap(message).putShort(2, NXDOMAIN);
                socket.send(packet);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

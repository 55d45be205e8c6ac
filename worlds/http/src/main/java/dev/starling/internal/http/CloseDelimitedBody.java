package dev.starling.internal.http;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;

/**
 * A response body that ends with its connection. A client recognizes an incomplete one only by a transport error (RFC 9112 §8), so
 * the socket is set to send a reset until this stream is closed.
 */
final class CloseDelimitedBody extends FilterOutputStream {
    private final Socket socket;

    CloseDelimitedBody(Socket socket, OutputStream body) throws IOException {
        super(body);
        this.socket = socket;
        socket.setSoLinger(true, 0);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        out.write(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
        super.close();
        socket.setSoLinger(false, 0);
    }
}

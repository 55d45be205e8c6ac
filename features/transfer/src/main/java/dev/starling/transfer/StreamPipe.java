package dev.starling.transfer;

import dev.starling.peer.Connection;
import dev.starling.peer.Stream;

/** A pipe over a libp2p stream. */
record StreamPipe(Stream stream) implements Pipe {
    @Override
    public int read(byte[] into, int offset, int length) {
        return stream.read(into, offset, length);
    }

    @Override
    public void write(byte[] from, int offset, int length) {
        stream.write(from, offset, length);
    }

    @Override
    public void close() {
        stream.close();
    }

    @Override
    public void abort() {
        stream.reset();
    }

    @Override
    public String path() {
        Connection connection = stream.connection();
        return connection.relayed() ? "through a relay" : DIRECTLY;
    }
}

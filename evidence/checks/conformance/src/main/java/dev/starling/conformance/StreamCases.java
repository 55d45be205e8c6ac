package dev.starling.conformance;

import static dev.starling.conformance.Case.outcome;
import static dev.starling.conformance.Case.timed;
import static dev.starling.conformance.PeerPair.TIMEOUT;
import static java.time.Duration.ofSeconds;

import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.peer.Connection;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import java.util.Arrays;
import java.util.List;

/** Errors, timeouts, half-close and flow control of streams. */
final class StreamCases {
    private static final int KIB = 1024;
    private static final int CHUNK_BYTES = 16 * KIB;
    private static final int CHUNKS_MAX = 256;

    private StreamCases() {}

    static List<Case> of(Transport transport) {
        return List.of(
                transport.test(
                        "the connection names its security and its multiplexer",
                        switch (transport) {
                            case QUIC -> "/tls/1.0.0 /quic-v1";
                            case WEBRTC -> "/noise /webrtc";
                            case TCP, WEBSOCKET, RELAY -> "/noise /yamux/1.0.0";
                        },
                        StreamCases::names),
                transport.test(
                        "an unknown protocol and a reset fail only their streams",
                        "PROTOCOL RESET ok",
                        StreamCases::errors),
                transport.test(
                        "a request for an unknown protocol learns of the refusal",
                        "PROTOCOL PROTOCOL PROTOCOL",
                        StreamCases::refusedRequests),
                transport.test(
                        "a read times out, and the stream remains usable", "TIMEOUT ok", StreamCases::readTimeout),
                transport.test(
                        "either side receives after its half-close, but cannot write",
                        "CLOSED 3 0 5",
                        StreamCases::halfClose),
                transport.test(
                        "data for a closed stream is discarded, over UDP only up to a limit",
                        transport.usesUdp() ? "RESET" : "ok",
                        StreamCases::closedReader),
                transport.test(
                        "a stalled reader blocks only its own writer, after one window and one buffer",
                        "512 KiB ok complete",
                        StreamCases::stalledReader),
                transport.test("closing a peer delivers what it has written", "ok", StreamCases::closingWriter),
                transport.test("a server that closes ends its streams at once", "ok", StreamCases::closingServer));
    }

    private static String names(PeerPair pair) {
        Connection connection = pair.connect();
        return connection.security() + " " + connection.muxer();
    }

    private static String errors(PeerPair pair) {
        Stream other = pair.openEcho();
        Stream reset = pair.open(stream -> {
            stream.write(stream.readExactly(1));
            stream.readExactly(1);
            stream.reset();
        });
        PeerPair.echo(reset);
        return String.join(
                " ",
                outcome(() -> pair.open("/unknown").read()),
                outcome(() -> PeerPair.echo(reset)),
                outcome(() -> PeerPair.echo(other)));
    }

    /** The server takes a request for the next proposal. The first one is incomplete as such, the second is malformed, and the third is valid. */
    private static String refusedRequests(PeerPair pair) {
        pair.openEcho();
        return refusedRequest(pair, new byte[] {9}) + " " + refusedRequest(pair, new byte[] {1, 1}) + " "
                + refusedRequest(pair, new byte[] {2, 'a', '\n'});
    }

    private static String refusedRequest(PeerPair pair, byte[] request) {
        Stream stream = InternalConnection.of(pair.connect()).sendRequest("/unknown", request);
        stream.timeout(PeerPair.TIMEOUT);
        return outcome(stream::read);
    }

    private static String readTimeout(PeerPair pair) {
        Stream stream = pair.openEcho();
        stream.timeout(ofSeconds(1));
        String read = timed(pair.world, 1, 5, stream::read);
        stream.timeout(TIMEOUT);
        return read + " " + outcome(() -> PeerPair.echo(stream));
    }

    private static String halfClose(PeerPair pair) {
        Stream request = pair.open(stream -> stream.write(stream.readAll(KIB)));
        request.write(new byte[3]);
        request.closeWrite();
        String first = outcome(() -> request.write(new byte[1])) + " " + request.readAll(KIB).length;
        Pending<Integer> received = pair.world.pending();
        Stream upload = pair.open(stream -> {
            stream.closeWrite();
            received.complete(stream.readAll(KIB).length);
        });
        int response = upload.readAll(KIB).length;
        upload.write(new byte[5]);
        upload.closeWrite();
        return first + " " + response + " " + received.await(TIMEOUT).orElse(-1);
    }

    private static String closedReader(PeerPair pair) {
        Stream stream = pair.open(Stream::close);
        stream.readAll(KIB);
        return outcome(() -> {
            for (int i = 0; i < CHUNKS_MAX; i++) {
                stream.write(new byte[CHUNK_BYTES]);
            }
        });
    }

    private static String stalledReader(PeerPair pair) {
        Pending<Boolean> resume = pair.world.pending();
        Pending<Integer> received = pair.world.pending();
        Stream stream = pair.open(stalled -> {
            stalled.write(stalled.readExactly(1));
            resume.await(TIMEOUT);
            received.complete(stalled.readAll(CHUNKS_MAX * CHUNK_BYTES).length);
        });
        PeerPair.echo(stream);
        stream.timeout(ofSeconds(5));
        int chunks = 0;
        while (chunks < CHUNKS_MAX
                && outcome(() -> stream.write(new byte[CHUNK_BYTES])).equals("ok")) {
            chunks++;
        }
        String other = outcome(pair::openEcho);
        resume.complete(true);
        stream.closeWrite();
        int written = chunks * CHUNK_BYTES;
        // Credit is granted in steps, so the amount is rounded to 256 KiB.
        return Math.round(written / (256f * KIB)) * 256 + " KiB " + other
                + (received.await(TIMEOUT).orElse(0) >= written ? " complete" : " truncated");
    }

    private static String closingWriter(PeerPair pair) {
        byte[] data = new byte[300 * KIB];
        pair.world.random().nextBytes(data);
        Pending<byte[]> received = pair.world.pending();
        try (Stream stream = pair.open(upload -> received.complete(upload.readAll(data.length)))) {
            stream.write(data);
        }
        pair.client.close();
        return received.await(TIMEOUT).filter(all -> Arrays.equals(all, data)).isPresent() ? "ok" : "lost";
    }

    private static String closingServer(PeerPair pair) {
        Stream stream = pair.openEcho();
        pair.closeServer();
        return timed(pair.world, 0, 5, stream::read);
    }
}

package dev.starling.internal.libp2p.autonat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * One AutoNAT v1 stream, which carries one request and one response. Both have the format {@code {1 type (0 DIAL, 1
 * DIAL_RESPONSE), 2 {1 {1 id, 2 addresses…}}, 3 {1 status, 2 text, 3 address}}}.
 *
 * @param <R> the decoded content of the remote peer's message
 */
public final class AutoNatV1Stream<R> implements Machine<LayerInput, LayerOutput<R>> {
    /** The protocol id. */
    public static final String PROTOCOL = "/libp2p/autonat/1.0.0";

    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final int BYTES_MAX = 8192;
    private static final int ADDRESSES_MAX = 16;
    /** This limit is high because go-libp2p lists all its addresses, and the relevant one may be at any position. */
    private static final int ADDRESSES_READ_MAX = 128;

    private static final int OK = 0;
    private static final int DIAL_ERROR = 100;
    private static final int DIAL_REFUSED = 101;

    private final Optional<Bytes> request;
    private final Function<Bytes, R> read;
    private final LengthPrefixed messages = new LengthPrefixed(BYTES_MAX);
    private boolean finished;
    private long deadlineNs = Env.NEVER;

    private AutoNatV1Stream(Optional<Bytes> request, Function<Bytes, R> read) {
        this.request = request;
        this.read = read;
    }

    /** Creates the client side, which asks the server to dial any of {@code addresses}. */
    public static AutoNatV1Stream<DialBackResult> client(PeerId self, List<Multiaddr> addresses) {
        ProtoWriter peer = new ProtoWriter().bytes(1, self.bytes());
        addresses.stream().limit(ADDRESSES_MAX).forEach(address -> peer.bytes(2, address.bytes()));
        Bytes request = new ProtoWriter()
                .varint(1, 0)
                .message(2, new ProtoWriter().message(1, peer))
                .toBytes();
        return new AutoNatV1Stream<>(Optional.of(request), encoded -> restrictTo(addresses, verdict(encoded)));
    }

    /**
     * Discards a success at an address that was not requested. Servers also dial the client's observed address, and
     * success there proves nothing about the requested ones.
     */
    private static DialBackResult restrictTo(List<Multiaddr> named, DialBackResult verdict) {
        boolean elsewhere = verdict.address()
                .flatMap(Multiaddr::withoutPeerId)
                .filter(reached ->
                        named.stream().noneMatch(one -> one.withoutPeerId().equals(Optional.of(reached))))
                .isPresent();
        return elsewhere && verdict.outcome() == DialBackResult.Outcome.REACHED
                ? new DialBackResult(DialBackResult.Outcome.NOT_TRIED, Optional.empty())
                : verdict;
    }

    /**
     * Creates the server side, which waits for a request from the given peer. The owner writes {@link #response} from
     * above.
     */
    public static AutoNatV1Stream<List<Multiaddr>> server(PeerId clientId) {
        return new AutoNatV1Stream<>(Optional.empty(), encoded -> addresses(encoded, clientId));
    }

    /** Encodes a response for the wire. It contains an address only if the result has one. */
    public static ByteBuffer response(DialBackResult verdict) {
        ProtoWriter response = new ProtoWriter()
                .varint(
                        1,
                        switch (verdict.outcome()) {
                            case REACHED -> OK;
                            case UNREACHABLE -> DIAL_ERROR;
                            case NOT_TRIED -> DIAL_REFUSED;
                        });
        verdict.address().ifPresent(address -> response.bytes(3, address.bytes()));
        return LengthPrefixed.framed(
                new ProtoWriter().varint(1, 1).message(3, response).toBytes());
    }

    private static DialBackResult verdict(Bytes encoded) {
        long status = -1;
        Optional<Multiaddr> address = Optional.empty();
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            if (in.field() == 3) {
                ProtoReader response = in.message();
                while (response.next()) {
                    switch (response.field()) {
                        // OK is the Protobuf default value, so some implementations omit the status.
                        case 1 -> status = response.varint();
                        case 3 -> address = tryDecode(response.bytes(BYTES_MAX));
                        default -> response.skip();
                    }
                }
                status = status < 0 ? OK : status;
            }
        }
        DialBackResult.Outcome outcome = status == OK
                ? DialBackResult.Outcome.REACHED
                : status == DIAL_ERROR ? DialBackResult.Outcome.UNREACHABLE : DialBackResult.Outcome.NOT_TRIED;
        return new DialBackResult(outcome, address);
    }

    private static List<Multiaddr> addresses(Bytes encoded, PeerId clientId) {
        List<Multiaddr> addresses = new ArrayList<>();
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            if (in.field() == 1 && in.varint() != 0) {
                throw new IllegalArgumentException("expected an AutoNAT request but received a response");
            }
            if (in.field() == 2) {
                ProtoReader dial = in.message();
                while (dial.next()) {
                    if (dial.field() == 1) {
                        peer(dial.message(), clientId, addresses);
                    }
                }
            }
        }
        return addresses;
    }

    private static void peer(ProtoReader in, PeerId clientId, List<Multiaddr> addresses) {
        while (in.next()) {
            switch (in.field()) {
                case 1 -> {
                    if (!in.bytes(BYTES_MAX).equals(clientId.bytes())) {
                        throw new IllegalArgumentException("the AutoNAT request names a peer other than its sender");
                    }
                }
                case 2 -> {
                    Optional<Multiaddr> address = tryDecode(in.bytes(BYTES_MAX));
                    if (addresses.size() < ADDRESSES_READ_MAX) {
                        address.ifPresent(addresses::add);
                    }
                }
                default -> in.skip();
            }
        }
    }

    private static Optional<Multiaddr> tryDecode(Bytes binary) {
        try {
            return Optional.of(Multiaddr.of(binary));
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<R>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                request.ifPresent(
                        encodedRequest -> env.out(new LayerOutput.Down<>(LengthPrefixed.framed(encodedRequest))));
            }
            case LayerInput.FromBelow(ByteBuffer data) -> {
                try {
                    Bytes whole = finished ? null : messages.read(data);
                    if (whole != null) {
                        R received = read.apply(whole);
                        finished = true;
                        env.out(new LayerOutput.Ready<>(received));
                        request.ifPresent(encodedRequest -> env.out(new LayerOutput.End<>()));
                    }
                } catch (IllegalArgumentException e) {
                    fail("malformed", String.valueOf(e.getMessage()), env);
                }
                data.position(data.limit());
            }
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {
                if (!finished) {
                    fail("ended-early", "the remote peer closed the AutoNAT stream without sending a message", env);
                }
                deadlineNs = Env.NEVER;
            }
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    fail("timeout", "the remote peer did not complete the AutoNAT exchange in time", env);
                }
            }
        }
    }

    private void fail(String code, String reason, Env<? super LayerOutput<R>> env) {
        finished = true;
        deadlineNs = Env.NEVER;
        env.out(new LayerOutput.Fail<>("autonat1-" + code, reason));
    }
}

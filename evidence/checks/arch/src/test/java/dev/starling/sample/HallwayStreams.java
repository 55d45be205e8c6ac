package dev.starling.sample;

import dev.starling.core.Env;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.secure.Secured;
import dev.starling.swarm.ConnectionInput;
import dev.starling.swarm.ConnectionOutput;
import dev.starling.swarm.ConnectionSetup;
import dev.starling.swarm.ConnectionStack;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Streams of a transport that needs neither a handshake nor a multiplexer. Each message is whole: its kind, the stream's number and
 * what the kind is about.
 */
final class HallwayStreams implements ConnectionStack {
    private enum Kind {
        OPEN,
        DATA,
        TAKEN,
        FINISH,
        RESET
    }

    private static final int HEAD_BYTES = 9;
    private static final int CREDIT_BYTES = 1 << 20;

    private final ConnectionSetup setup;
    private final Identity other;
    /** Open streams, and how many of the two sides have finished each. */
    private final SortedMap<Long, Integer> finished = new TreeMap<>();

    private long numbers;
    private boolean closing;
    private boolean closed;

    HallwayStreams(ConnectionSetup setup, Identity other) {
        this.setup = setup;
        this.other = other;
        numbers = setup.dialer() ? 1 : 2;
    }

    @Override
    public void handle(ConnectionInput input, Env<? super ConnectionOutput> env) {
        switch (input) {
            case ConnectionInput.Begin() ->
                env.out(new ConnectionOutput.Ready(
                        new Secured(PublicKey.ed25519(other.publicKey()), other.peerId(), Optional.empty(), "/hallway"),
                        "/hallway"));
            case ConnectionInput.FromBelow(ByteBuffer data) -> received(data, env);
            case ConnectionInput.Open open -> open(open, env);
            case ConnectionInput.Write write -> send(Kind.DATA, write.stream(), write.data(), env);
            case ConnectionInput.Consumed(long stream, int bytes) ->
                send(Kind.TAKEN, stream, ByteBuffer.allocate(4).putInt(0, bytes), env);
            case ConnectionInput.Finish(long stream) -> {
                send(Kind.FINISH, stream, ByteBuffer.allocate(0), env);
                finish(stream, env);
            }
            case ConnectionInput.Reset(long stream) -> {
                send(Kind.RESET, stream, ByteBuffer.allocate(0), env);
                gone(stream, env);
            }
            case ConnectionInput.Close() -> closing = true;
            case ConnectionInput.Abort() -> close(env);
            case ConnectionInput.EndBelow() -> close(env);
            case ConnectionInput.Ping(long token) ->
                env.out(new ConnectionOutput.Refused(token, "no-ping", "streams have one"));
            case ConnectionInput.Room room -> {}
            case ConnectionInput.StopReading stop -> {}
            case ConnectionInput.Tick tick -> {}
        }
        if (closing && finished.isEmpty()) {
            close(env);
        }
    }

    private void close(Env<? super ConnectionOutput> env) {
        if (!closed) {
            closed = true;
            env.out(new ConnectionOutput.Closed("normal", "the connection was closed"));
        }
    }

    private void open(ConnectionInput.Open open, Env<? super ConnectionOutput> env) {
        long stream = numbers;
        numbers += 2;
        finished.put(stream, 0);
        String protocol = open.protocols().getFirst();
        send(Kind.OPEN, stream, StandardCharsets.UTF_8.encode(protocol), env);
        env.out(new ConnectionOutput.Opened(open.token(), stream, protocol));
        env.out(new ConnectionOutput.Writable(stream, CREDIT_BYTES));
    }

    private void received(ByteBuffer message, Env<? super ConnectionOutput> env) {
        Kind kind = Kind.values()[message.get()];
        long stream = message.getLong();
        if (kind != Kind.OPEN && !finished.containsKey(stream)) {
            return;
        }
        switch (kind) {
            case OPEN -> accept(stream, StandardCharsets.UTF_8.decode(message).toString(), env);
            case DATA -> env.out(new ConnectionOutput.Data(stream, message));
            case TAKEN -> env.out(new ConnectionOutput.Writable(stream, message.getInt()));
            case FINISH -> {
                env.out(new ConnectionOutput.Finished(stream));
                finish(stream, env);
            }
            case RESET -> {
                env.out(new ConnectionOutput.WasReset(stream, "reset"));
                gone(stream, env);
            }
        }
    }

    private void accept(long stream, String protocol, Env<? super ConnectionOutput> env) {
        if (!setup.supported().test(protocol)) {
            send(Kind.RESET, stream, ByteBuffer.allocate(0), env);
            return;
        }
        finished.put(stream, 0);
        env.out(new ConnectionOutput.Accepted(stream, protocol));
        env.out(new ConnectionOutput.Writable(stream, CREDIT_BYTES));
    }

    private void finish(long stream, Env<? super ConnectionOutput> env) {
        if (finished.merge(stream, 1, Integer::sum) == 2) {
            gone(stream, env);
        }
    }

    private void gone(long stream, Env<? super ConnectionOutput> env) {
        finished.remove(stream);
        env.out(new ConnectionOutput.Gone(stream));
    }

    private static void send(Kind kind, long stream, ByteBuffer data, Env<? super ConnectionOutput> env) {
        ByteBuffer message = ByteBuffer.allocate(HEAD_BYTES + data.remaining())
                .put((byte) kind.ordinal())
                .putLong(stream)
                .put(data)
                .flip();
        env.out(new ConnectionOutput.Down(message));
    }

    @Override
    public long unarrivedBytes() {
        return 0;
    }

    @Override
    public long waitingBytes() {
        return 0;
    }

    @Override
    public long takenBytes() {
        return 0;
    }

    @Override
    public long undeliveredBytes() {
        return 0;
    }

    @Override
    public long roomBytes() {
        return 0;
    }
}

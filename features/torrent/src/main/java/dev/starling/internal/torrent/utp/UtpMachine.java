package dev.starling.internal.torrent.utp;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state machine for all uTP streams on one port. */
public final class UtpMachine implements Machine<DatagramInput<UtpCommand>, DatagramOutput<UtpEvent>> {
    private static final int STREAMS_MAX = 500;
    private static final int VERSION = 1;
    private static final int SELECTIVE = 1;
    private static final long VALIDATION_TIMEOUT_NS = 10_000_000_000L;

    private record Key(Endpoint with, int id) {}

    private final Map<Integer, UtpStream> streams = new LinkedHashMap<>();
    private final Map<Key, UtpStream> byId = new HashMap<>();
    /** The deadline by which each inbound stream must validate its address. */
    private final Map<UtpStream, Long> unvalidated = new LinkedHashMap<>();

    private int accepted;

    public UtpMachine() {}

    @Override
    public long deadlineNs() {
        long next = Env.NEVER;
        for (UtpStream stream : streams.values()) {
            next = Math.min(next, stream.deadlineNs());
        }
        return unvalidated.isEmpty()
                ? next
                : Math.min(next, unvalidated.values().iterator().next());
    }

    @Override
    public void handle(DatagramInput<UtpCommand> input, Env<? super DatagramOutput<UtpEvent>> env) {
        switch (input) {
            case DatagramInput.Command<UtpCommand> in -> command(in.command(), env);
            case DatagramInput.Received<UtpCommand> in -> received(in.from(), in.data(), env);
            case DatagramInput.Tick<UtpCommand> in -> {
                for (UtpStream stream : List.copyOf(streams.values())) {
                    stream.tick(env);
                    forgetIfOver(stream);
                }
                for (Map.Entry<UtpStream, Long> one : List.copyOf(unvalidated.entrySet())) {
                    if (one.getValue() <= env.nowNs()) {
                        one.getKey().over = true;
                        forgetIfOver(one.getKey());
                    }
                }
            }
            case DatagramInput.SocketOpened<UtpCommand> in -> {}
            case DatagramInput.SocketFailed<UtpCommand> in -> {}
        }
    }

    private void command(UtpCommand command, Env<? super DatagramOutput<UtpEvent>> env) {
        switch (command) {
            case UtpCommand.Dial dial -> {
                int id = env.random().nextInt(1 << 16);
                while (byId.containsKey(new Key(dial.to(), id))) {
                    id = id + 1 & 0xffff;
                }
                UtpStream made = UtpStream.dialing(dial.stream(), dial.to(), id);
                add(made);
                made.begin(env);
            }
            case UtpCommand.Write write -> {
                UtpStream stream = streams.get(write.stream());
                if (stream != null) {
                    stream.write(write.data(), env);
                }
            }
            case UtpCommand.Reading reading -> {
                UtpStream stream = streams.get(reading.stream());
                if (stream != null) {
                    stream.reading(reading.wanted(), env);
                }
            }
            case UtpCommand.Finish finish -> {
                UtpStream stream = streams.get(finish.stream());
                if (stream != null) {
                    stream.finish(env);
                    forgetIfOver(stream);
                }
            }
            case UtpCommand.Abort abort -> {
                UtpStream stream = streams.get(abort.stream());
                if (stream != null) {
                    stream.reset(env);
                    end(stream, "aborted", env);
                }
            }
        }
    }

    private void add(UtpStream stream) {
        streams.put(stream.number, stream);
        byId.put(new Key(stream.remote, stream.receiveId), stream);
    }

    private void end(UtpStream stream, String code, Env<? super DatagramOutput<UtpEvent>> env) {
        stream.over = true;
        if (stream.validated) {
            env.out(new DatagramOutput.Notify<>(new UtpEvent.Closed(stream.number, code)));
        }
        forgetIfOver(stream);
    }

    private void forgetIfOver(UtpStream stream) {
        if (stream.over) {
            streams.remove(stream.number);
            byId.remove(new Key(stream.remote, stream.receiveId));
            unvalidated.remove(stream);
        }
    }

    private void received(Endpoint from, byte[] data, Env<? super DatagramOutput<UtpEvent>> env) {
        if (data.length < UtpStream.HEAD_BYTES || (data[0] & 15) != VERSION || data[0] >> 4 > UtpStream.SYN) {
            return;
        }
        ByteBuffer head = ByteBuffer.wrap(data);
        int kind = data[0] >> 4;
        int id = head.getShort(2) & 0xffff;
        if (kind == UtpStream.SYN) {
            accept(from, id, head.getShort(16) & 0xffff, env);
            return;
        }
        UtpStream stream = byId.get(new Key(from, id));
        if (kind == UtpStream.RESET) {
            UtpStream reset = stream == null ? findBySendId(from, id) : stream;
            if (reset != null) {
                reset.deliver(env);
                end(reset, reset.isAwaitingOnlyFinAck() ? "finished" : "reset", env);
            }
            return;
        }
        if (stream == null) {
            if (kind != UtpStream.STATE) {
                env.out(new DatagramOutput.Send<>(0, from, UtpStream.unknown(id, head.getShort(16), env)));
            }
            return;
        }
        int at = UtpStream.HEAD_BYTES;
        byte @Nullable [] bits = null;
        for (int extension = data[1]; extension != 0; ) {
            if (at + 2 > data.length || at + 2 + (data[at + 1] & 0xff) > data.length) {
                return;
            }
            int length = data[at + 1] & 0xff;
            bits = extension == SELECTIVE ? Arrays.copyOfRange(data, at + 2, at + 2 + length) : bits;
            extension = data[at];
            at += 2 + length;
        }
        stream.received(kind, head, bits, Arrays.copyOfRange(data, at, data.length), env);
        if (stream.validated) {
            unvalidated.remove(stream);
        }
        forgetIfOver(stream);
    }

    /**
     * Finds a stream by its send id. Implementations differ in which of the two connection ids they put into a reset.
     */
    private @Nullable UtpStream findBySendId(Endpoint from, int id) {
        UtpStream before = byId.get(new Key(from, id - 1 & 0xffff));
        return before == null ? byId.get(new Key(from, id + 1 & 0xffff)) : before;
    }

    private void accept(Endpoint from, int id, int theirSeq, Env<? super DatagramOutput<UtpEvent>> env) {
        UtpStream known = byId.get(new Key(from, id + 1 & 0xffff));
        if (known == null) {
            if (streams.size() >= STREAMS_MAX) {
                return;
            }
            accepted--;
            known = UtpStream.accepting(accepted, from, id, env.random().nextInt(1 << 16), theirSeq);
            add(known);
            unvalidated.put(known, env.nowNs() + VALIDATION_TIMEOUT_NS);
        }
        known.acknowledge(env);
    }
}

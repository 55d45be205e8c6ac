package dev.starling.net.quic;

import dev.starling.core.Env;
import dev.starling.mux.MuxInput;
import dev.starling.mux.MuxOutput;
import java.nio.ByteBuffer;

/** Refuses or discards the inputs that reach {@link QuicStreams} after it has closed. */
final class ClosedMultiplexer {
    private ClosedMultiplexer() {}

    static void handle(MuxInput input, Env<? super MuxOutput> env) {
        switch (input) {
            case MuxInput.Open(long token) -> env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.CLOSED));
            case MuxInput.Ping(long token) -> env.out(new MuxOutput.Refused(token, MuxOutput.Refusal.CLOSED));
            case MuxInput.Write write -> write.data().position(write.data().limit());
            case MuxInput.FromBelow(ByteBuffer data) -> data.position(data.limit());
            case MuxInput.Begin unused -> {}
            case MuxInput.EndBelow unused -> {}
            case MuxInput.Room unused -> {}
            case MuxInput.Finish unused -> {}
            case MuxInput.Reset unused -> {}
            case MuxInput.StopReading unused -> {}
            case MuxInput.Consumed unused -> {}
            case MuxInput.GoAway unused -> {}
            case MuxInput.Tick unused -> {}
        }
    }
}

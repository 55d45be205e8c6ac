package dev.starling.internal.host.faults;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.faults.StreamFaults.StreamStep;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Replaces an output of one connection's machine with the outputs of a failure. It is confined to the connection's event loop. */
public final class StreamFaultFilter {
    private static final String RESET = CloseCode.RESET.code;
    private static final String REASON = "a simulated fault has reset it";

    private final StreamFaults faults;
    private final Consumer<ConnectionInput> later;
    private final Consumer<ConnectionOutput> perform;
    private final BiConsumer<String, String> abort;
    private final Map<Long, String> protocols = new HashMap<>();

    /**
     * Creates a filter.
     *
     * @param later queues an input for the machine
     * @param perform performs an output as if the machine had produced it
     * @param abort ends the connection with a code and a reason
     */
    public StreamFaultFilter(
            StreamFaults faults,
            Consumer<ConnectionInput> later,
            Consumer<ConnectionOutput> perform,
            BiConsumer<String, String> abort) {
        this.faults = faults;
        this.later = later;
        this.perform = perform;
        this.abort = abort;
    }

    /** Returns whether a fault has replaced the output, which the caller must then ignore. */
    public boolean replaces(ConnectionOutput output) {
        return switch (output) {
            case ConnectionOutput.Opened(long token, long stream, String protocol) -> {
                protocols.put(stream, protocol);
                boolean failed = fails(StreamStep.OPEN, stream);
                if (failed) {
                    perform.accept(new ConnectionOutput.Refused(token, RESET, REASON));
                }
                yield failed;
            }
            case ConnectionOutput.Accepted(long stream, String protocol) -> {
                protocols.put(stream, protocol);
                yield fails(StreamStep.HANDLER, stream);
            }
            case ConnectionOutput.Data data -> fails(StreamStep.MESSAGE, data.stream());
            case ConnectionOutput.Finished(long stream) -> fails(StreamStep.MESSAGE, stream);
            case ConnectionOutput.Gone(long stream) -> {
                protocols.remove(stream);
                yield false;
            }
            case ConnectionOutput.Down unused -> false;
            case ConnectionOutput.Ready unused -> false;
            case ConnectionOutput.Refused unused -> false;
            case ConnectionOutput.WasReset unused -> false;
            case ConnectionOutput.Writable unused -> false;
            case ConnectionOutput.Pong unused -> false;
            case ConnectionOutput.GoneAway unused -> false;
            case ConnectionOutput.Closed unused -> false;
        };
    }

    private boolean fails(StreamStep step, long stream) {
        String protocol = protocols.get(stream);
        StreamFaults.Outcome outcome = protocol == null ? StreamFaults.Outcome.PROCEED : faults.attempt(step, protocol);
        switch (outcome) {
            case PROCEED -> {}
            case FAIL -> {
                later.accept(new ConnectionInput.Reset(stream));
                perform.accept(new ConnectionOutput.WasReset(stream, RESET));
                perform.accept(new ConnectionOutput.Gone(stream));
            }
            case FAIL_WITH_CONNECTION -> abort.accept(RESET, REASON);
        }
        return outcome != StreamFaults.Outcome.PROCEED;
    }
}

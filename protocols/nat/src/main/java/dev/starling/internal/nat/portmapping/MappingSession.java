package dev.starling.internal.nat.portmapping;

import dev.starling.core.Env;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The state of one port mapping protocol: whether the router supports it, and the request in flight. */
final class MappingSession {
    /** Whether the router supports the protocol. */
    enum Support {
        UNKNOWN,
        SPEAKS,
        SILENT
    }

    final MappingProtocol protocol;
    Support support = Support.UNKNOWN;
    /** The human-readable reason why the protocol is unusable. */
    String reason = "not tried";

    MappingStep.@Nullable Request request;
    /** The callback for the result of the current exchange. */
    private Consumer<MappingStep> callback = step -> {};

    int tries;
    long timeoutNs;
    long dueNs = Env.NEVER;
    /** The number of the HTTP request in flight. */
    long call;

    MappingSession(MappingProtocol protocol) {
        this.protocol = protocol;
    }

    boolean isBusy() {
        return request != null;
    }

    void setCallback(Consumer<MappingStep> onResult) {
        callback = onResult;
    }

    /** Abandons the request in flight. */
    void stop() {
        request = null;
        dueNs = Env.NEVER;
    }

    void complete(MappingStep result) {
        stop();
        callback.accept(result);
    }
}

package dev.starling.peer.serving;

/** Interrupts handlers in either world. The host's {@code ProtocolHost} implements it. */
public interface HandlerInterrupts {
    /** See {@link dev.starling.peer.host.WorldDriver#interrupter}. */
    Runnable interrupter();
}

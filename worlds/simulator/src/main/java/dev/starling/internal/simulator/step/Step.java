package dev.starling.internal.simulator.step;

/** Something that a process does. Many steps share one virtual instant, so a time alone cannot place a fault between them. */
public enum Step {
    /** The process has sent a packet. This is reported after the event that sent it. */
    SEND,
    /** The process has received a packet, and no task has seen it yet. */
    RECEIVE,
    /** A task has run until it waited or ended. */
    TASK,
    /** A task is about to change or sync the disk. This is reported on the task's thread. */
    DISK,
    /** A task has called {@code World.faultPoint}. This is reported on the task's thread. */
    POINT,
    /** A task is about to use a lock, an atomic variable or a file. The agent reports this on the task's thread. */
    SWITCH,
    /** The process is about to send a datagram or a flight of TCP segments. */
    PACKET,
    /** The process is about to dial over TCP or QUIC. */
    DIAL,
    /** An outbound stream is about to open. */
    OPEN,
    /** An inbound stream is about to reach its handler. */
    HANDLER,
    /** Data or a FIN is about to reach the reader of a stream. */
    MESSAGE,
    /** The process is about to read a file, its attributes or a folder. */
    READ;

    /** The name of the steps of a TCP packet. */
    public static final String TCP = "TCP";

    /** The name of the steps of a UDP packet. */
    public static final String UDP = "UDP";

    /** Returns whether this step is reported in the middle of an event, where it can fail but no other fault can begin. */
    public boolean canOnlyFail() {
        return compareTo(PACKET) >= 0;
    }
}

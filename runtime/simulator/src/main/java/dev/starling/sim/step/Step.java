package dev.starling.sim.step;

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
    SWITCH
}

package dev.starling.internal.sockets.udp;

/**
 * The limits of one UDP loop. Whatever exceeds a limit is dropped and counted.
 *
 * @param sockets the number of open sockets, including the initial two
 * @param commands the capacity of the command queue
 * @param tasks the capacity of the task queue; further callers block
 * @param queuedPerRound the commands and tasks that are handled between two polls of the sockets
 * @param datagramsPerSocketAndRound the datagrams that are read from one socket before the next
 * @param datagramBytesMax the largest datagram that is delivered; longer ones are dropped
 * @param mainBufferBytes the requested kernel buffer size of the main socket, in each direction
 * @param otherBufferBytes the requested kernel buffer size of the other sockets
 * @param drainTimeoutNs the time for handling queued commands when the loop closes
 */
public record LoopOptions(
        int sockets,
        int commands,
        int tasks,
        int queuedPerRound,
        int datagramsPerSocketAndRound,
        int datagramBytesMax,
        int mainBufferBytes,
        int otherBufferBytes,
        long drainTimeoutNs) {
    /**
     * The defaults. They allow 1,100 sockets, because SRP's pool has 256 and may open 1,024 ports. A receive buffer of
     * 2 MiB holds about 900 of SRP's largest datagrams with kernel overhead, which is a burst of 100 ms at 8,000 per
     * second.
     */
    public static final LoopOptions DEFAULT =
            new LoopOptions(1100, 4096, 1024, 256, 64, 2048, 2 << 20, 256 << 10, 20_000_000);

    /** Returns a copy with another capacity of the command queue. */
    public LoopOptions commands(int value) {
        return new LoopOptions(
                sockets,
                value,
                tasks,
                queuedPerRound,
                datagramsPerSocketAndRound,
                datagramBytesMax,
                mainBufferBytes,
                otherBufferBytes,
                drainTimeoutNs);
    }

    /** Returns a copy with another limit on sockets. */
    public LoopOptions sockets(int value) {
        return new LoopOptions(
                value,
                commands,
                tasks,
                queuedPerRound,
                datagramsPerSocketAndRound,
                datagramBytesMax,
                mainBufferBytes,
                otherBufferBytes,
                drainTimeoutNs);
    }

    /** Returns a copy with another maximum datagram size. */
    public LoopOptions datagramBytesMax(int value) {
        return new LoopOptions(
                sockets,
                commands,
                tasks,
                queuedPerRound,
                datagramsPerSocketAndRound,
                value,
                mainBufferBytes,
                otherBufferBytes,
                drainTimeoutNs);
    }

    /** Returns a copy with this kernel buffer size for every socket. */
    public LoopOptions buffers(int bytes) {
        return new LoopOptions(
                sockets,
                commands,
                tasks,
                queuedPerRound,
                datagramsPerSocketAndRound,
                datagramBytesMax,
                bytes,
                bytes,
                drainTimeoutNs);
    }
}

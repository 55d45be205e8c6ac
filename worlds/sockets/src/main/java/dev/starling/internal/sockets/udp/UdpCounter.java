package dev.starling.internal.sockets.udp;

/** The counters of a UDP loop. Their names appear in a peer's status. */
enum UdpCounter {
    RECEIVED("socket.received"),
    RECEIVED_BYTES("socket.receivedBytes"),
    SENT("socket.sent"),
    SENT_BYTES("socket.sentBytes"),
    /** The sent datagrams that were part of a batch. */
    SENT_IN_BATCHES("socket.sentInBatches"),
    /** The batches that the kernel refused. Their datagrams were retried singly. */
    BATCHES_REFUSED("socket.batchesRefused"),
    /** The kernel's send buffer was full. */
    SEND_WOULD_BLOCK("socket.drop.sendWouldBlock"),
    /** There was no route, or the socket does not support the address family. */
    SEND_UNREACHABLE("socket.drop.sendUnreachable"),
    /** The kernel refused the datagram for another reason: not permitted, too long or invalid. */
    SEND_FAILED("socket.drop.sendFailed"),
    /** The state machine used a socket that is not open. */
    SEND_NO_SOCKET("socket.drop.sendNoSocket"),
    /** A datagram exceeded the protocol's maximum size. */
    RECEIVE_OVERSIZE("socket.drop.receiveOversize"),
    /** A low-priority datagram was dropped because the backlog was full. */
    RECEIVE_OVERLOAD("socket.drop.receiveOverload"),
    RECEIVE_FAILED("socket.drop.receiveFailed"),
    SOCKET_FAILED("socket.openFailed"),
    COMMAND_QUEUE_FULL("loop.drop.commandQueueFull");

    /** The datagrams that the kernel dropped because the receive buffer was full, where it reports them. */
    static final String KERNEL_DROPS = "socket.drop.receiveBufferFull";

    final String text;

    UdpCounter(String text) {
        this.text = text;
    }
}

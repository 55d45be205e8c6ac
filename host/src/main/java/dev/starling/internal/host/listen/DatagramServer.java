package dev.starling.internal.host.listen;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.core.Machine;

/**
 * Marks a machine that answers clients. On a wildcard address, the real driver then sends to each client from the address that the
 * client has used, as RFC 1122 §4.1.3.5 asks. Connected sockets and NATs discard a response from any other.
 *
 * <p>The driver does not limit the number of a server's sockets. A server that opens sockets for its clients must have a limit of its own.
 */
public record DatagramServer<C, E>(Machine<DatagramInput<C>, DatagramOutput<E>> machine)
        implements Machine<DatagramInput<C>, DatagramOutput<E>> {
    @Override
    public void handle(DatagramInput<C> input, Env<? super DatagramOutput<E>> env) {
        machine.handle(input, env);
    }

    @Override
    public long deadlineNs() {
        return machine.deadlineNs();
    }
}

package dev.starling.node.host;

import dev.starling.node.control.ControlChannel;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.peer.PeerException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Something that one process runs for the user's other commands, under a name on its control socket. */
@FunctionalInterface
public interface LocalService {
    /** The subcode of a request that has not begun, and that another process may take. */
    String UNAVAILABLE = "local-service-unavailable";

    /**
     * Runs a request, and blocks until it is done.
     *
     * @param events receives the responses; it may block, and throws if the caller has gone
     * @param cancelled completed when the caller has gone
     * @throws PeerException with the reason for a failure
     */
    void serve(Message request, Consumer<Message> events, CompletableFuture<Boolean> cancelled);

    static PeerException unavailable(String reason) {
        return PeerException.withSubcode(PeerException.Code.CLOSED, UNAVAILABLE, reason);
    }

    /** Returns the service of another process. It is {@link #UNAVAILABLE} if that process has ended, does not respond or lacks it. */
    static LocalService at(Path socket, String name) {
        return (request, events, cancelled) -> {
            Message wrapped = ControlProtocol.wrap(
                    ControlProtocol.message(ControlProtocol.LOCAL, List.of(name, request.verb()), request.arguments()),
                    ControlProtocol.VERSION);
            boolean begun = false;
            try (ControlChannel channel = ControlChannel.connect(socket)) {
                var _ = cancelled.thenRun(channel::close);
                channel.request(wrapped, ControlProtocol.OK, events, Duration.ofSeconds(10));
                begun = true;
                for (Message event = channel.receiveMessage();
                        !event.requireSuccess().is(ControlProtocol.OK);
                        event = channel.receiveMessage()) {
                    events.accept(event);
                }
            } catch (PeerException e) {
                throw begun ? e : unavailable(String.valueOf(e.getMessage()));
            }
        };
    }
}

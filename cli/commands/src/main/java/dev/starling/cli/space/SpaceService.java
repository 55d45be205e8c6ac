package dev.starling.cli.space;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.host.LocalService;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.peer.PeerException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs the requests of all commands in the process that holds the spaces. This class is thread-safe. */
public final class SpaceService implements LocalService {
    public static final String NAME = "spaces";

    /** A seed has another identity than the profile, so it must not get the profile's requests. */
    public static final String NAME_AT_SEED = "spaces of a seed";

    private record Running(boolean lasting, CompletableFuture<Boolean> cancelled) {}

    private final HeldSpaces held;
    private final Set<Running> running = new HashSet<>();
    private boolean closed;

    public SpaceService(HeldSpaces held) {
        this.held = held;
    }

    @Override
    public void serve(Message message, Consumer<Message> events, CompletableFuture<Boolean> cancelled) {
        Running entry = new Running(message.is(RoomRequests.CHAT) || message.is(RoomRequests.PAGE), cancelled);
        synchronized (this) {
            if (closed) {
                throw LocalService.unavailable("the command that has the spaces is ending");
            }
            running.add(entry);
        }
        try {
            SpaceRequest request = new SpaceRequest(held, message, events, cancelled);
            if (!RoomRequests.run(request)) {
                new SpaceActions(request).run();
            }
        } catch (IllegalArgumentException | IllegalStateException | CommandFailed refused) {
            throw new PeerException(PeerException.Code.UNSUPPORTED, String.valueOf(refused.getMessage()), refused);
        } finally {
            synchronized (this) {
                running.remove(entry);
            }
        }
    }

    /** Unless an action is running, refuses further requests and ends the rooms, whose commands then ask the next process. Returns whether all have ended. */
    synchronized boolean tryToClose() {
        if (running.stream().allMatch(Running::lasting)) {
            closed = true;
            Set.copyOf(running).forEach(room -> room.cancelled().complete(true));
        }
        return running.isEmpty();
    }
}

package dev.starling.cli.space;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.spaces.Confirmations;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.node.spaces.SpaceLookup;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A request in the process that holds the spaces. Its message has the command's timeout, the name of a space, and further arguments. */
record SpaceRequest(HeldSpaces held, Message message, Consumer<Message> events, CompletableFuture<Boolean> cancelled) {
    /** A line for stdout, as JSON and as text. */
    static final String RESULT = "result";

    static final String NOTE = "note";

    Duration timeout() {
        return Duration.ofMillis(Long.parseLong(message.argument(0)));
    }

    /** Returns an argument. The first is usually the name of the space. */
    String argument(int index) {
        return message.argument(index + 1);
    }

    List<String> argumentsFrom(int index) {
        return message.argumentsFrom(index + 1);
    }

    List<Space> spaces() {
        return held.mayExist() ? held.get().list() : List.of();
    }

    Space space() {
        // A device that a keeper has admitted learns the space's name together with its key.
        spaces().stream()
                .filter(space -> space.name().isEmpty()
                        && space.self().filter(own -> own.role() != Role.KEEPER).isPresent())
                .forEach(space -> confirmations(space).catchUp());
        return SpaceLookup.space(spaces(), argument(0));
    }

    Confirmations confirmations(Space space) {
        return new Confirmations(space, held.peer().peerId(), timeout());
    }

    void result(JsonEvent event, String... lines) {
        events.accept(Message.of(RESULT, event.toJson(), TerminalText.lines(List.of(lines))));
    }

    void note(String sentence) {
        events.accept(Message.of(NOTE, sentence));
    }
}

package dev.starling.node.control;

import dev.starling.peer.PeerException;
import java.util.List;

/** The unit of transmission on a {@link ControlChannel}. */
public sealed interface ControlFrame {
    /** Bytes of a stream. */
    final class Data implements ControlFrame {
        private final byte[] bytes;

        Data(byte[] bytes) {
            this.bytes = bytes;
        }

        /** Returns the bytes, without a copy. */
        public byte[] bytes() {
            return bytes;
        }
    }

    /** A request, a response or an event. A receiver ignores the arguments that a later release has appended. */
    record Message(String verb, List<String> arguments) implements ControlFrame {
        private static final String FAILURE = "failure";

        public static Message of(String verb, String... arguments) {
            return new Message(verb, List.of(arguments));
        }

        /** Returns the message that makes {@link #requireSuccess} throw an equal exception in the other process. */
        public static Message failure(PeerException cause) {
            return of(
                    FAILURE,
                    cause.code().name(),
                    String.valueOf(cause.getMessage()),
                    cause.subcode().orElse(""));
        }

        public boolean is(String expected) {
            return verb.equals(expected);
        }

        /** Returns an argument, or throws with {@code PROTOCOL} if it is missing. */
        public String argument(int index) {
            if (index >= arguments.size()) {
                throw ControlChannel.incompatible("the message \"" + verb + "\" is incomplete");
            }
            return arguments.get(index);
        }

        /** Returns the arguments from an index on. */
        public List<String> argumentsFrom(int index) {
            return arguments.subList(Math.min(index, arguments.size()), arguments.size());
        }

        /** Returns this message, unless it is a {@link #failure}. */
        public Message requireSuccess() {
            if (!is(FAILURE)) {
                return this;
            }
            for (PeerException.Code code : PeerException.Code.values()) {
                if (code.name().equals(argument(0))) {
                    throw arguments.size() > 2 && !argument(2).isEmpty()
                            ? PeerException.withSubcode(code, argument(2), argument(1))
                            : new PeerException(code, argument(1));
                }
            }
            throw new PeerException(PeerException.Code.PROTOCOL, argument(1));
        }
    }
}

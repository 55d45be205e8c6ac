package dev.starling.cli.frame;

import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Where browsers come in; open until it is closed. */
public interface Door extends AutoCloseable {
    int port();

    @Override
    void close();

    /**
     * What a door is to be like.
     *
     * @param host the address of this machine to listen at
     * @param port 0 for any that is free
     * @param origins of others' pages that may come in
     * @param refused told in sentences for people who was not let in
     * @param address of this door for others, by its port, as {@code http://HOST:PORT}
     * @param ice STUN and TURN servers for programs with WebRTC, as JSON, by the password that was given; empty for who is not let in
     * @param picture an SVG of a room's address, by that address
     */
    record Plan(
            String host,
            int port,
            Set<String> origins,
            Consumer<String> refused,
            UnaryOperator<String> address,
            UnaryOperator<String> ice,
            UnaryOperator<String> picture) {}
}

package dev.starling.internal.nat.turn;

import dev.starling.core.Endpoint;

/**
 * The 5-tuple of a TURN client (RFC 8656), which has at most one allocation.
 *
 * @param socket the number of the server's socket
 * @param endpoint the client's source endpoint
 */
record FiveTuple(int socket, Endpoint endpoint) {}

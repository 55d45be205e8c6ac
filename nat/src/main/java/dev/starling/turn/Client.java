package dev.starling.turn;

import dev.starling.core.Endpoint;

/**
 * The way on which somebody talks to a server; it has at most one allocation (RFC 8656 calls it a 5-tuple).
 *
 * @param socket ours, by number
 * @param at where the client's datagrams come from
 */
record Client(int socket, Endpoint at) {}

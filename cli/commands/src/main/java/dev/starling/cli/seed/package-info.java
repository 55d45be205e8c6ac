/**
 * The {@code seed} command, which runs a public node: bootstrap node, relay, STUN and TURN server, and mailbox server.
 */
@NullMarked
package dev.starling.cli.seed;

import org.jspecify.annotations.NullMarked;

/** The {@code netcheck} command, which classifies the local NAT and tests STUN and TURN servers. */
@NullMarked
package dev.starling.cli.netcheck;

import org.jspecify.annotations.NullMarked;

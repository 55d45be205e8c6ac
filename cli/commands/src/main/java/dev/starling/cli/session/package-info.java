/** Opens and closes the peer that a command runs, and holds the network options that several commands share. */
@NullMarked
package dev.starling.cli.session;

import org.jspecify.annotations.NullMarked;

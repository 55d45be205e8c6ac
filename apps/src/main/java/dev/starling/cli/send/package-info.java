/** The {@code send} and {@code get} commands, which transfer files with a one-time code. */
@NullMarked
package dev.starling.cli.send;

import org.jspecify.annotations.NullMarked;

/** The {@code send} and {@code get} commands, which transfer files with a one-time code. */
@NullMarked
package dev.starling.cli.transfer;

import org.jspecify.annotations.NullMarked;

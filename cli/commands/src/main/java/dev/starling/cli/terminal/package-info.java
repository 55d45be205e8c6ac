/** The standard streams of the process: whether they are terminals, their encoding, and output that only a terminal can show. */
@NullMarked
package dev.starling.cli.terminal;

import org.jspecify.annotations.NullMarked;

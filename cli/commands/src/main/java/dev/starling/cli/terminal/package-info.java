/** Detects whether the standard streams are terminals, and converts between a terminal's encoding and UTF-8. */
@NullMarked
package dev.starling.cli.terminal;

import org.jspecify.annotations.NullMarked;

/**
 * The log of a long-running command, with its levels and formats.
 */
@NullMarked
package dev.starling.cli.operations;

import org.jspecify.annotations.NullMarked;

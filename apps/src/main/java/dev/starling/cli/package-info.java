/**
 * The {@code starling} program: it selects a command from the arguments, builds only that command, and runs it. This
 * package also has the features that need all commands: completion, manual pages and AOT training.
 *
 * <p>Subpackages import {@code frame}; only the command table depends on all of them.
 */
@NullMarked
package dev.starling.cli;

import org.jspecify.annotations.NullMarked;

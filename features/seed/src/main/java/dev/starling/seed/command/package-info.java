/** The hook of the seed command, which applications do not need. */
@NullMarked
package dev.starling.seed.command;

import org.jspecify.annotations.NullMarked;

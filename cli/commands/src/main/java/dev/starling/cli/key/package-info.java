/** The {@code key} command, which creates, shows and converts identity keys. */
@NullMarked
package dev.starling.cli.key;

import org.jspecify.annotations.NullMarked;

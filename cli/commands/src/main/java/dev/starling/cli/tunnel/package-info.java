/** The port forwarding commands {@code expose} and {@code forward}. */
@NullMarked
package dev.starling.cli.tunnel;

import org.jspecify.annotations.NullMarked;

/** {@code starling bench}, and the table that prints measurements. */
@NullMarked
package dev.starling.cli.bench;

import org.jspecify.annotations.NullMarked;

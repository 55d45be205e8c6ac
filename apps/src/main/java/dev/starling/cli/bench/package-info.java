/** {@code starling bench}, and the table that compares measurements with their targets. */
@NullMarked
package dev.starling.cli.bench;

import org.jspecify.annotations.NullMarked;

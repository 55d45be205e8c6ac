/** The Java processes of the benchmark of spaces, which {@code run.mjs} starts and controls. */
@NullMarked
package dev.starling.bench.spaces;

import org.jspecify.annotations.NullMarked;

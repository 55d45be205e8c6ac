/** Diverts the lines that simulated code logs from the console to the log of its run. */
@NullMarked
package dev.starling.internal.junit.logging;

import org.jspecify.annotations.NullMarked;

/** The simulated disk: a {@code java.nio.file} file system in memory that knows which changes are durable (ADR 52). */
@NullMarked
package dev.starling.internal.simulator.disk;

import org.jspecify.annotations.NullMarked;

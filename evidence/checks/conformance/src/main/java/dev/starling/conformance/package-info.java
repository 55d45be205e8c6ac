/**
 * Cases that must have the same outcome on the kernel's network and in a strict simulation (ADR 53). Each is written once,
 * against {@code Network}. docs/reference/simulator-differences.md lists what differs.
 */
@NullMarked
package dev.starling.conformance;

import org.jspecify.annotations.NullMarked;

/** The internal hook through which the simulator fails single steps of streams, which it cannot see in encrypted packets (ADR 51). */
@NullMarked
package dev.starling.internal.host.faults;

import org.jspecify.annotations.NullMarked;

/** Runs state machines on event loops. */
@NullMarked
package dev.starling.internal.host.driver;

import org.jspecify.annotations.NullMarked;

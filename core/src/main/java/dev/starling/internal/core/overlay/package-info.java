/** Defines the inputs and outputs of state machines that exchange whole messages between numbered peers. */
@NullMarked
package dev.starling.internal.core.overlay;

import org.jspecify.annotations.NullMarked;

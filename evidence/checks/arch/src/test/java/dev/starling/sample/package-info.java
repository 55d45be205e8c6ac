/**
 * A protocol as somebody outside would write it: two classes that use what the modules export, and no change anywhere else. Where
 * these need more one day, so does every protocol.
 */
@NullMarked
package dev.starling.sample;

import org.jspecify.annotations.NullMarked;

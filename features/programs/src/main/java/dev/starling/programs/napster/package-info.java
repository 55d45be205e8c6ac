/** A Napster server and client. */
@NullMarked
package dev.starling.programs.napster;

import org.jspecify.annotations.NullMarked;

/**
 * A step of the build: writes into the program's classes the code that the JVM would otherwise generate at every start
 * (docs/adr/0034). Nothing of it is shipped.
 */
@NullMarked
package dev.starling.prelink;

import org.jspecify.annotations.NullMarked;

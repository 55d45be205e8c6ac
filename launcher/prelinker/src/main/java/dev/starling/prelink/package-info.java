/**
 * Rewrites the jars of the command line so that it starts faster (docs/adr/0034). The packages and the launcher's
 * background trainer run this step; its own classes are not shipped.
 */
@NullMarked
package dev.starling.prelink;

import org.jspecify.annotations.NullMarked;

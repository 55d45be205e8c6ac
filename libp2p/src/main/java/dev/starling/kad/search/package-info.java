/** How the peers closest to a key are found, whoever they are: a host's members, or a million numbers. */
@NullMarked
package dev.starling.kad.search;

import org.jspecify.annotations.NullMarked;

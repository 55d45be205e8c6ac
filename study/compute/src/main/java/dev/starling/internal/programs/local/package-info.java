/** The inputs, results and journal of a compute job on disk, and the idle detection of a volunteer. */
@NullMarked
package dev.starling.internal.programs.local;

import org.jspecify.annotations.NullMarked;

/** The inputs, results and journal of a compute job on disk, and the idle detection of a volunteer. This package is not public API. */
@NullMarked
package dev.starling.node.jobs;

import org.jspecify.annotations.NullMarked;

/** Describes a job's progress for the command line and the testbed. */
@NullMarked
package dev.starling.internal.programs.jobs;

import org.jspecify.annotations.NullMarked;

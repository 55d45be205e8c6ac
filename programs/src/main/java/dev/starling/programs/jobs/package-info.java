/**
 * Programs that strangers compute for each other: {@link dev.starling.work} on streams, with {@link dev.starling.compute} below it.
 *
 * <pre>
 *   Job job = Jobs.on(peer).submit(program, units, options);   job.await(…)
 *   Volunteer.on(peer, options);                               until it is closed
 * </pre>
 */
@NullMarked
package dev.starling.programs.jobs;

import org.jspecify.annotations.NullMarked;

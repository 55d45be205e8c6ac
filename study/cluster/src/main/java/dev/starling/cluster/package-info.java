/**
 * Distributes the runs of lab experiments over several machines of one owner, either as members of a Hazelcast cluster
 * or as the pods of a Kubernetes Job.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.cluster;

import org.jspecify.annotations.NullMarked;

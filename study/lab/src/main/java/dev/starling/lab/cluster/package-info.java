/**
 * Distributes the runs of lab experiments over several machines of one owner, either as members of a Hazelcast cluster
 * or as the pods of a Kubernetes Job.
 */
@NullMarked
package dev.starling.lab.cluster;

import org.jspecify.annotations.NullMarked;

/** The laboratory's runs on several machines of one owner: as members of a Hazelcast cluster, or as the pods of a Kubernetes Job. */
@NullMarked
package dev.starling.cluster;

import org.jspecify.annotations.NullMarked;

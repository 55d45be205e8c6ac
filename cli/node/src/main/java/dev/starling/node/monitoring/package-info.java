/** Prometheus metrics, health checks and notifications to systemd. */
@NullMarked
package dev.starling.node.monitoring;

import org.jspecify.annotations.NullMarked;

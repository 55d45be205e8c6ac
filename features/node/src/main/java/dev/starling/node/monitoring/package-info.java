/** Prometheus metrics, health checks and notifications to systemd. This package is not public API. */
@NullMarked
package dev.starling.node.monitoring;

import org.jspecify.annotations.NullMarked;

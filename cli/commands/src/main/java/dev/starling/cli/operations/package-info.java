/**
 * What a long-running server needs to be operated: a log, metrics, health checks and notifications for systemd.
 */
@NullMarked
package dev.starling.cli.operations;

import org.jspecify.annotations.NullMarked;

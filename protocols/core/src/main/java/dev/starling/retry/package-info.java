/** Retry schedules that protocols share. This package is not public API. */
@NullMarked
package dev.starling.retry;

import org.jspecify.annotations.NullMarked;

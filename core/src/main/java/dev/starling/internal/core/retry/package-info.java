/** Retry schedules that protocols share. */
@NullMarked
package dev.starling.internal.core.retry;

import org.jspecify.annotations.NullMarked;

/** The differences between operating systems (ADR 74). No other package asks which system it runs on. */
@NullMarked
package dev.starling.internal.host.platform;

import org.jspecify.annotations.NullMarked;

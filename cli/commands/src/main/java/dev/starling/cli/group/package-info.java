/**
 * The commands for groups of the Stream Relay Protocol: {@code publish}, {@code subscribe}, {@code status} and
 * {@code inspect}.
 */
@NullMarked
package dev.starling.cli.group;

import org.jspecify.annotations.NullMarked;

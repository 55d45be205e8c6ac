/** Applies a user's profile to a command: its configuration, its identity, and the traits that decide how each option uses them. */
@NullMarked
package dev.starling.cli.profile;

import org.jspecify.annotations.NullMarked;

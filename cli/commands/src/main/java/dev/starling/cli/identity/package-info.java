/** The commands that manage the profile: {@code init}, {@code config}, {@code id}, {@code contacts} and {@code pair}. */
@NullMarked
package dev.starling.cli.identity;

import org.jspecify.annotations.NullMarked;

/**
 * Parses human-written durations, sizes, fractions and text files. There is one parser for each, so all commands,
 * scenario files and web pages accept the same forms. Every error message names the invalid value and shows a valid
 * form.
 */
@NullMarked
package dev.starling.internal.core.text;

import org.jspecify.annotations.NullMarked;

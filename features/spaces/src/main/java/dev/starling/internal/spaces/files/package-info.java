/** The format of a space's files, and the decisions about fetching, offering and erasing them (docs/protocol/space-files.md). */
@NullMarked
package dev.starling.internal.spaces.files;

import org.jspecify.annotations.NullMarked;

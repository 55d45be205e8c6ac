/** Classifies the operating system's errors, whatever the language of their messages. */
@NullMarked
package dev.starling.internal.host.errno;

import org.jspecify.annotations.NullMarked;

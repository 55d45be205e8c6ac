/** A Napster server and client. */
@NullMarked
package dev.starling.filesharing.napster.live;

import org.jspecify.annotations.NullMarked;

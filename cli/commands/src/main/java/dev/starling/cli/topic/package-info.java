/** The commands that use GossipSub topics and shared rooms: {@code topic}, {@code chat} and {@code cursors}. */
@NullMarked
package dev.starling.cli.topic;

import org.jspecify.annotations.NullMarked;

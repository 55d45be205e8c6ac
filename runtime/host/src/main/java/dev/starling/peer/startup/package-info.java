/** What the options of a peer need to know about its start, without depending on the host. */
@NullMarked
package dev.starling.peer.startup;

import org.jspecify.annotations.NullMarked;

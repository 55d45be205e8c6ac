/** The Unix sockets between the processes of one user. */
@NullMarked
package dev.starling.node.control;

import org.jspecify.annotations.NullMarked;

/** The Unix sockets between the processes of one user. This package is not public API. */
@NullMarked
package dev.starling.net.control;

import org.jspecify.annotations.NullMarked;

/** What TCP, UDP and QUIC sockets share: free ports, the errors of a bind, the threads of event loops, and the check for native access. */
@NullMarked
package dev.starling.internal.sockets.socket;

import org.jspecify.annotations.NullMarked;

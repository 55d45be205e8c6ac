/** Resolves the host names of servers for protocols that accept only IP addresses, and queries TXT records. */
@NullMarked
package dev.starling.internal.host.names;

import org.jspecify.annotations.NullMarked;

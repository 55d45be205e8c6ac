/** Resolves the host names of servers for protocols that accept only IP addresses. */
@NullMarked
package dev.starling.internal.host.names;

import org.jspecify.annotations.NullMarked;

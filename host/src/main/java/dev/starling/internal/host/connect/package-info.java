/** The state machine of one connection request, {@link dev.starling.internal.host.connect.ConnectMachine}. */
@NullMarked
package dev.starling.internal.host.connect;

import org.jspecify.annotations.NullMarked;

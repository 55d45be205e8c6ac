/**
 * The one host that has a profile's identity, and the control socket through which the profile's other processes use it.
 */
@NullMarked
package dev.starling.node.host;

import org.jspecify.annotations.NullMarked;

/** Lets features and commands explain why a host has not joined its network. */
@NullMarked
package dev.starling.internal.host.bootstrap;

import org.jspecify.annotations.NullMarked;

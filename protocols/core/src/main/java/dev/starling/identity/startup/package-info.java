/** Reduces the cost of cryptography in a JVM that has just started. This package is not public API. */
@NullMarked
package dev.starling.identity.startup;

import org.jspecify.annotations.NullMarked;

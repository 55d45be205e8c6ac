/** Reduces the cost of cryptography in a JVM that has just started. */
@NullMarked
package dev.starling.internal.core.crypto.startup;

import org.jspecify.annotations.NullMarked;

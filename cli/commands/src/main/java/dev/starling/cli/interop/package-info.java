/**
 * {@code starling interop}, the test program for libp2p's interoperability tests, whose peers find each other through
 * Redis.
 */
@NullMarked
package dev.starling.cli.interop;

import org.jspecify.annotations.NullMarked;

/** The fault tests of a node's chat, inbox, contacts and fleet. This file activates the Maven profile {@code fault-tests}. */
@NullMarked
package dev.starling.simulation;

import org.jspecify.annotations.NullMarked;

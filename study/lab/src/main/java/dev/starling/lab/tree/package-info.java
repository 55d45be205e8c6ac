/** Simulated networks that maintain a broadcast tree, and measurements of the items sent over it. */
@NullMarked
package dev.starling.lab.tree;

import org.jspecify.annotations.NullMarked;

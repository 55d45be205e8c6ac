/**
 * Models for search experiments: the files that peers share, the formation of the network, and the resulting traffic.
 */
@NullMarked
package dev.starling.lab.search;

import org.jspecify.annotations.NullMarked;

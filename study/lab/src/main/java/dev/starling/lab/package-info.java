/** Code shared by all experiments: the selection of failed peers and sources, and theoretical predictions. */
@NullMarked
package dev.starling.lab;

import org.jspecify.annotations.NullMarked;

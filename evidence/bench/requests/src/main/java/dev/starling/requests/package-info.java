/** The Java clients and servers of the benchmark of small requests, which {@code run.mjs} starts and controls. */
@NullMarked
package dev.starling.requests;

import org.jspecify.annotations.NullMarked;

/**
 * {@code starling testbed}, which runs many real or simulated peers with a web page, a console, scenarios and overlays.
 */
@NullMarked
package dev.starling.study.testbed;

import org.jspecify.annotations.NullMarked;

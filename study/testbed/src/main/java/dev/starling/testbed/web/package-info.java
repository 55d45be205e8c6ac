/**
 * The web UI of a running testbed and its local API. {@link dev.starling.testbed.web.PageServer} serves both on
 * loopback. The data comes from the testbed's overview and observation log and is aggregated once for all clients; the
 * UI's commands are the same as everywhere else. The static files and browser libraries are resources beside the
 * classes.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.testbed.web;

import org.jspecify.annotations.NullMarked;

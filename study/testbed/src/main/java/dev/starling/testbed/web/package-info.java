/**
 * The web UI of a running testbed and its local API. {@link dev.starling.testbed.web.PageServer} serves both on
 * loopback. The data comes from the testbed's overview and observation log and is aggregated once for all clients; the
 * UI's commands are the same as everywhere else. The static files and browser libraries are resources beside the
 * classes.
 *
 * <p>The page shows up to 1,000 links through proxies, the last 2,000 dead peers and 500 rows of a trace. It keeps the traces of the latest
 * 100 messages, up to 200,000 hops in total, and the latest 300 rounds of an overlay, up to 8 MiB. A running testbed stores its URL in
 * {@code $XDG_RUNTIME_DIR/starling/testbed.url} or {@code ~/.cache/starling/testbed.url}.
 */
@NullMarked
package dev.starling.testbed.web;

import org.jspecify.annotations.NullMarked;

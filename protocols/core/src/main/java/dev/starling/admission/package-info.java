/**
 * Allow-lists, total bandwidth limits and refusals, which the relay, mailbox, transit and TURN servers have in common.
 *
 * <p><b>Low-level API.</b> Only programs that run these servers need it.
 */
@NullMarked
package dev.starling.admission;

import org.jspecify.annotations.NullMarked;

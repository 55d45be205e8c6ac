/**
 * The JSON bodies of control packets (docs/protocol/srp.md §3). {@link dev.starling.internal.srp.body.SrpBodies} parses and
 * writes a {@link dev.starling.internal.srp.body.SrpBody}, {@link dev.starling.internal.srp.body.JoinBodyRewriter} handles the changes that
 * relays make to a JOIN, and the builders assemble outgoing bodies. Input is untrusted: an invalid body is refused with
 * a reason and never causes an exception.
 */
@NullMarked
package dev.starling.internal.srp.body;

import org.jspecify.annotations.NullMarked;

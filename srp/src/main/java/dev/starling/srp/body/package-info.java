/**
 * The JSON in control packets (docs/protocol/srp.md §3): {@link dev.starling.srp.body.SrpBodies} reads and writes a {@link
 * dev.starling.srp.body.SrpBody}, {@link dev.starling.srp.body.JoinText} follows what relays do to the text of a join, and the builders
 * collect what is sent. Input is what strangers send: a body that breaks a rule is refused with a reason, never an exception.
 */
@NullMarked
package dev.starling.srp.body;

import org.jspecify.annotations.NullMarked;

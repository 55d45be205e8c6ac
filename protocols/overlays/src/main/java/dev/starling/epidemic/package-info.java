/**
 * Types shared by the epidemic broadcast protocols.
 *
 * <p>Each protocol has its own subpackage. All of them use {@link dev.starling.core.OverlayInput} and
 * {@link dev.starling.core.OverlayOutput}, accept the command {@link dev.starling.epidemic.Publish} and emit the event
 * {@link dev.starling.epidemic.Delivered}, so that one experiment can compare them.
 *
 * <p><b>Low-level API.</b> It stays compatible, but applications rarely need it.
 */
@NullMarked
package dev.starling.epidemic;

import org.jspecify.annotations.NullMarked;

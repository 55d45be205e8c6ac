/**
 * Types shared by the epidemic broadcast protocols.
 *
 * <p>Each protocol has its own subpackage. All of them use {@link dev.starling.internal.core.overlay.OverlayInput} and
 * {@link dev.starling.internal.core.overlay.OverlayOutput}, accept the command {@link dev.starling.overlay.epidemic.Publish} and emit the event
 * {@link dev.starling.overlay.epidemic.Delivered}, so that one experiment can compare them.
 */
@NullMarked
package dev.starling.overlay.epidemic;

import org.jspecify.annotations.NullMarked;

/** The JSON messages of the magic-wormhole protocols, as plain Java values. */
@NullMarked
package dev.starling.internal.transfer.wormhole.json;

import org.jspecify.annotations.NullMarked;

/** How the host of {@code starling up} is reached, also without a seed. These classes work in either world, and are not public API. */
@NullMarked
package dev.starling.node.network;

import org.jspecify.annotations.NullMarked;

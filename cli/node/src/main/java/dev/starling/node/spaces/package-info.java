/** The spaces of a profile, a seed or a state folder, as the commands use them. The classes work in either world. */
@NullMarked
package dev.starling.node.spaces;

import org.jspecify.annotations.NullMarked;

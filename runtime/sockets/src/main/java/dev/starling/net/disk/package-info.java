/** Local files that survive a crash: temporary paths, atomic writes, private permissions and the user's folders. */
@NullMarked
package dev.starling.net.disk;

import org.jspecify.annotations.NullMarked;

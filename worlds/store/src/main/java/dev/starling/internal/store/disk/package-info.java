/** Local files that survive a crash: temporary paths, atomic writes, private permissions and the user's folders. */
@NullMarked
package dev.starling.internal.store.disk;

import org.jspecify.annotations.NullMarked;

/**
 * Files and folders of this machine, as {@link dev.starling.transfer.Transfers} gives and takes them.
 */
@NullMarked
package dev.starling.net.files;

import org.jspecify.annotations.NullMarked;

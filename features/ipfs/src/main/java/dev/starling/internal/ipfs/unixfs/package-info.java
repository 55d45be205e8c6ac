/**
 * Files and directories as DAGs (specs.ipfs.tech/unixfs), with the import profiles of IPIP-499. Modes and modification times are neither
 * written nor applied, and the deprecated Metadata type is refused. Decoders throw {@link java.lang.IllegalArgumentException}.
 */
@NullMarked
package dev.starling.internal.ipfs.unixfs;

import org.jspecify.annotations.NullMarked;

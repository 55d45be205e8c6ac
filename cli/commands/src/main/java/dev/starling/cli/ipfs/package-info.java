/** {@code starling ipfs}: adds, serves and fetches IPFS content. */
@NullMarked
package dev.starling.cli.ipfs;

import org.jspecify.annotations.NullMarked;

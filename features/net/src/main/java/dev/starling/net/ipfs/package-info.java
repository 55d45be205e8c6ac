/** A read-only HTTP gateway for IPFS content (specs.ipfs.tech/http-gateways). docs/protocol/ipfs.md lists what is left out. */
@NullMarked
package dev.starling.net.ipfs;

import org.jspecify.annotations.NullMarked;

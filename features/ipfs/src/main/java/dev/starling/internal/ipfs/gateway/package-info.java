/**
 * A read-only HTTP gateway for IPFS content (specs.ipfs.tech/http-gateways). {@code AccessPolicy} admits a request, {@code Router} finds its
 * content, {@code WebResponse} or {@code DataResponse} chooses the representation, and {@code Reply} sends it. docs/protocol/ipfs-gateway.md
 * lists the deviations.
 */
@NullMarked
package dev.starling.internal.ipfs.gateway;

import org.jspecify.annotations.NullMarked;

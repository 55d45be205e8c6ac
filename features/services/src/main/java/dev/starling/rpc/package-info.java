/**
 * Request and response between peers, with deadlines, size limits and remote errors, in the real and the simulated world.
 *
 * <p>Start with {@link dev.starling.rpc.RpcMethod}, which both sides share. The wire format is described in
 * docs/protocol/rpc.md.
 *
 * <pre>{@code
 * RpcMethod<String, String> greet = RpcMethod.of("/greet/1.0.0", RpcCodec.text(), RpcCodec.text());
 * greet.serve(peer, caller -> true, (name, call) -> "Hello, " + name + " at " + call.caller());
 * String greeting = greet.call(peer, peerId, "Ann", Duration.ofSeconds(2));
 * }</pre>
 */
@NullMarked
package dev.starling.rpc;

import org.jspecify.annotations.NullMarked;

/**
 * WebRTC data channels in pure Java, in the real and the simulated world.
 * {@link dev.starling.webrtc.WebRtc#transports} lets browsers connect to a peer by libp2p, and
 * {@link dev.starling.webrtc.WebRtc#open} provides plain data channels whose signalling is left to the application.
 *
 * <pre>{@code
 * try (WebRtc rtc = WebRtc.open(peer, options -> options.stun("192.0.2.7:3478"));
 *         PeerConnection connection = rtc.answer(Files.readString(Path.of("offer.sdp")))) {
 *     Files.writeString(Path.of("answer.sdp"), connection.localDescription());
 *     DataChannel positions = connection.open("positions", ChannelOptions.UNRELIABLE);
 *     positions.send("12,7");
 *     positions.receive().ifPresent(message -> System.out.println(message.text()));
 * }
 * }</pre>
 *
 * <p>Its types are thread-safe. Methods that block must not be called on an event loop.
 */
@NullMarked
package dev.starling.webrtc;

import org.jspecify.annotations.NullMarked;

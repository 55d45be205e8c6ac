package dev.starling.internal.webrtc.datachannel;

import dev.starling.internal.webrtc.ice.IceCredentials;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The ICE credentials of both sides of a webrtc-direct connection, which the client chooses (libp2p specs, r2). */
public record DirectCredentials(IceCredentials client, IceCredentials server) {
    private static final String V1 = "libp2p+webrtc+v1/";
    private static final String V2 = "libp2p+webrtc+v2/";

    /** Returns new credentials for version 1 or 2. */
    public static DirectCredentials generate(int version, RandomGenerator random) {
        IceCredentials own = IceCredentials.generate(random);
        // In version 1, every check discloses the text twice. It only has to be unique, and a short one keeps the
        // checks small.
        String text = version == 1 ? V1 + own.ufrag() : V2 + own.password();
        IceCredentials server = new IceCredentials(text, text);
        return new DirectCredentials(version == 1 ? server : own, server);
    }

    /** Returns the credentials that the USERNAME of a client's check implies, or empty if it is invalid. */
    static Optional<DirectCredentials> ofUsername(String username) {
        String[] halves = username.split(":", -1);
        if (halves.length != 2 || !(halves[0].startsWith(V1) || halves[0].startsWith(V2))) {
            return Optional.empty();
        }
        String server = halves[0];
        String clientPassword = server.startsWith(V1) ? server : server.substring(V2.length());
        if (!IceCredentials.isPassword(server)
                || !IceCredentials.isUfrag(halves[1])
                || !IceCredentials.isPassword(clientPassword)) {
            return Optional.empty();
        }
        return Optional.of(new DirectCredentials(
                new IceCredentials(halves[1], clientPassword), new IceCredentials(server, server)));
    }
}

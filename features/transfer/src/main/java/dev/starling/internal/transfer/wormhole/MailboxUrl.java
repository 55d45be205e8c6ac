package dev.starling.internal.transfer.wormhole;

import dev.starling.internal.core.text.Texts;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;

/** The URL of a mailbox server, as {@code send}, {@code get} and {@code chat} accept it. */
public final class MailboxUrl {
    /** The libp2p protocol under which a seed or a chat serves its mailboxes, for clients that cannot reach their port. */
    public static final String STREAM_PROTOCOL = "/starling/mailbox/1.0.0";

    private MailboxUrl() {}

    /** Parses a pasted URL, or returns empty if it is not a {@code ws://} or {@code wss://} URL with a host. */
    public static Optional<URI> parse(String pasted) {
        try {
            URI uri = URI.create(Texts.pasted(pasted));
            boolean webSocket = "ws".equals(uri.getScheme()) || "wss".equals(uri.getScheme());
            return webSocket && !host(uri).isEmpty() ? Optional.of(uri) : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the host, or the empty string. {@link URI} reports none for a name with an underscore, which containers often have. */
    public static String host(URI url) {
        if (url.getHost() != null) {
            return url.getHost();
        }
        String authority = Objects.requireNonNullElse(url.getRawAuthority(), "");
        return authority.matches("[\\w.-]+(:[0-9]{1,5})?") ? authority.replaceFirst(":[0-9]+$", "") : "";
    }
}

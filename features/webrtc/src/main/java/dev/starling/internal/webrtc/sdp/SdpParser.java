package dev.starling.internal.webrtc.sdp;

import dev.starling.core.Bytes;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.ice.CandidateLine;
import dev.starling.internal.webrtc.ice.IceCredentials;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses session descriptions. Attributes without a meaning for data channels are ignored. */
final class SdpParser {
    private static final int CHARS_MAX = 64 << 10;
    private static final int SECTIONS_MAX = 32;
    private static final int CANDIDATES_MAX = 100;
    /** The defaults of RFC 8841 §5.2 and §6.1. */
    private static final String PORT_DEFAULT = "5000";

    private static final String MESSAGE_BYTES_DEFAULT = "65536";
    /** Values that an answer repeats must be tokens (RFC 8866 §9), so that they cannot add anything to it. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9!#$%&'*+./^_`{|}~-]{1,64}");

    /** The attributes of the session or of one media section. */
    private record Level(String[] media, Map<String, List<String>> attributes) {
        List<String> all(String name) {
            return attributes.getOrDefault(name, List.of());
        }

        Optional<String> first(String name) {
            return all(name).stream().findFirst();
        }

        boolean carriesChannels() {
            return media[0].equals("application")
                    && media[2].equals(SessionDescription.Section.DATA.protocol())
                    && media[3].equals(SessionDescription.Section.DATA.format())
                    && (!media[1].equals("0") || attributes.containsKey("bundle-only"));
        }
    }

    private SdpParser() {}

    static SessionDescription parse(String text) {
        List<Level> levels = levels(text);
        Level session = levels.getFirst();
        List<SessionDescription.Section> sections = new ArrayList<>();
        Level data = null;
        for (Level level : levels.subList(1, levels.size())) {
            boolean isData = data == null && level.carriesChannels();
            data = isData ? level : data;
            String mid = token(level.first("mid").orElse(String.valueOf(sections.size())));
            sections.add(new SessionDescription.Section(
                    token(level.media[0]), token(level.media[2]), token(level.media[3]), mid, isData));
        }
        if (data == null
                && sections.stream().anyMatch(section -> section.protocol().equals("TCP/DTLS/SCTP"))) {
            throw new IllegalArgumentException("the session description uses TCP/DTLS/SCTP, but TCP is not supported");
        }
        if (data == null) {
            throw new IllegalArgumentException("the session description has no accepted section"
                    + " \"m=application 9 UDP/DTLS/SCTP webrtc-datachannel\"; create a data channel before the offer");
        }
        return new SessionDescription(
                new IceCredentials(required("ice-ufrag", data, session), required("ice-pwd", data, session)),
                session.attributes.containsKey("ice-lite"),
                fingerprints(inherited("fingerprint", data, session)),
                setup(inherited("setup", data, session).stream().findFirst().orElse("active")),
                (int) number("sctp-port", data.first("sctp-port").orElse(PORT_DEFAULT), 0xffff),
                number(
                        "max-message-size",
                        data.first("max-message-size").orElse(MESSAGE_BYTES_DEFAULT),
                        Long.MAX_VALUE),
                data.all("candidate").stream()
                        .limit(CANDIDATES_MAX)
                        .map(value -> CandidateLine.parse("candidate:" + value))
                        .toList(),
                !inherited("end-of-candidates", data, session).isEmpty(),
                sections);
    }

    private static List<Level> levels(String text) {
        if (text.length() > CHARS_MAX || !text.stripLeading().startsWith("v=0")) {
            throw new IllegalArgumentException("a session description must start with v=0 and have at most " + CHARS_MAX
                    + " characters; this text has " + text.length());
        }
        List<Level> levels = new ArrayList<>(List.of(new Level(new String[0], new HashMap<>())));
        for (String line : text.lines().map(String::strip).toList()) {
            if (line.startsWith("m=")) {
                String[] media = line.substring(2).split(" +");
                if (media.length < 4 || levels.size() > SECTIONS_MAX) {
                    throw new IllegalArgumentException("the session description has an incomplete m= line or more than "
                            + SECTIONS_MAX + " of them");
                }
                levels.add(new Level(media, new HashMap<>()));
            } else if (line.startsWith("a=")) {
                String[] attribute = line.substring(2).split(":", 2);
                levels.getLast()
                        .attributes
                        .computeIfAbsent(attribute[0], name -> new ArrayList<>())
                        .add(attribute.length == 2 ? attribute[1].strip() : "");
            }
        }
        return levels;
    }

    private static List<String> inherited(String name, Level section, Level session) {
        return section.all(name).isEmpty() ? session.all(name) : section.all(name);
    }

    private static String required(String name, Level section, Level session) {
        return inherited(name, section, session).stream()
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the session description lacks a=" + name));
    }

    private static String token(String text) {
        if (!TOKEN.matcher(text).matches()) {
            throw new IllegalArgumentException("an m= line or a=mid contains a value that is not a token");
        }
        return text;
    }

    private static long number(String name, String text, long max) {
        if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) > max) {
            throw new IllegalArgumentException("a=" + name + " must be a number up to " + max);
        }
        return Long.parseLong(text);
    }

    private static SessionDescription.Setup setup(String text) {
        return switch (text) {
            case "actpass" -> SessionDescription.Setup.ACTPASS;
            case "active" -> SessionDescription.Setup.ACTIVE;
            case "passive" -> SessionDescription.Setup.PASSIVE;
            default -> throw new IllegalArgumentException("a=setup must be actpass, active or passive");
        };
    }

    private static List<Fingerprint> fingerprints(List<String> values) {
        List<Fingerprint> supported = new ArrayList<>();
        for (String value : values) {
            String[] parts = value.toLowerCase(Locale.ROOT).split(" +", 2);
            if (parts.length == 2 && Fingerprint.supports(parts[0])) {
                supported.add(new Fingerprint(
                        parts[0], Bytes.wrap(HexFormat.ofDelimiter(":").parseHex(parts[1]))));
            }
        }
        if (supported.isEmpty()) {
            throw new IllegalArgumentException(
                    "the session description has no a=fingerprint with sha-256, sha-384 or sha-512");
        }
        return supported;
    }
}

package dev.starling.internal.libp2p.security.handshake;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.SignatureScheme;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the TLS hello messages (RFC 8446 §4.1), with the extensions that libp2p needs. */
public final class TlsHello {
    static final int TLS_1_3 = 0x0304;
    public static final int TLS_1_2 = 0x0303;

    static final int SUPPORTED_GROUPS = 10;
    public static final int SIGNATURE_ALGORITHMS = 13;
    public static final int ALPN = 16;
    public static final int SUPPORTED_VERSIONS = 43;
    public static final int COOKIE = 44;
    public static final int KEY_SHARE = 51;

    static final int RANDOM_BYTES = 32;
    static final int NO_GROUP = -1;

    /** The random value that marks a ServerHello as a HelloRetryRequest: the SHA-256 hash of that name. */
    public static final byte[] RETRY_RANDOM = Bytes.fromHex(
                    "cf21ad74e59a6111be1d8c021e65b891c2a211167abb8c5e079e09e2c8a8339c")
            .toArray();

    private static final int SSL_3 = 0x0300;

    /** The extensions that Starling implements. Each is allowed only in certain messages (§4.2). */
    private static final Set<Integer> RECOGNIZED =
            Set.of(SUPPORTED_GROUPS, SIGNATURE_ALGORITHMS, ALPN, SUPPORTED_VERSIONS, COOKIE, KEY_SHARE);

    private static final int SESSION_ID_BYTES_MAX = 32;
    private static final int NAMES_MAX = 100;

    private TlsHello() {}

    /** Encodes a ClientHello. The session id is empty, because middlebox compatibility mode is not needed. */
    static byte[] client(byte[] random, TlsKeyShare share, TlsHandshake common, byte @Nullable [] cookie) {
        return TlsStructWriter.message(
                TlsHandshakeMessages.CLIENT_HELLO,
                hello -> hello.number(2, TLS_1_2)
                        .bytes(random)
                        .opaque(1, TlsKeySchedule.NO_CONTEXT)
                        .vector(2, suites -> common.suites().forEach(one -> suites.number(2, one.number)))
                        .vector(1, compressions -> compressions.number(1, 0))
                        .vector(2, extensions -> {
                            extensions
                                    .extension(SUPPORTED_VERSIONS, in -> in.vector(1, list -> list.number(2, TLS_1_3)))
                                    .extension(
                                            SUPPORTED_GROUPS,
                                            in -> in.vector(
                                                    2, list -> TlsKeyShare.GROUPS.forEach(one -> list.number(2, one))))
                                    .extension(SIGNATURE_ALGORITHMS, TlsHello::signatureAlgorithms)
                                    .extension(KEY_SHARE, in -> in.vector(2, list -> share(list, share)))
                                    .extension(ALPN, in -> names(in, common.protocols()));
                            common.writeQuicExtension(extensions);
                            if (cookie != null) {
                                extensions.extension(COOKIE, in -> in.bytes(cookie));
                            }
                        }));
    }

    static void signatureAlgorithms(TlsStructWriter out) {
        out.vector(2, list -> Arrays.stream(SignatureScheme.values()).forEach(one -> list.number(2, one.number())));
    }

    private static void share(TlsStructWriter out, TlsKeyShare share) {
        out.number(2, share.group).opaque(2, share.keyExchange);
    }

    /** Writes a ProtocolNameList (RFC 7301 §3.1). */
    public static void names(TlsStructWriter out, List<String> protocols) {
        out.vector(
                2,
                list -> protocols.forEach(
                        name -> list.opaque(1, Bytes.utf8(name).backingArray())));
    }

    /** Reads a ProtocolNameList. An excessively long list is truncated. */
    public static List<String> names(byte[] extension) throws TlsException {
        TlsStructReader in = TlsStructReader.of(extension);
        TlsStructReader list = in.vector(2, 2);
        in.finish();
        List<String> names = new ArrayList<>();
        while (list.hasMore()) {
            String name = Bytes.wrap(list.opaque(1, 1)).text();
            if (names.size() < NAMES_MAX) {
                names.add(name);
            }
        }
        return names;
    }

    /** Encodes a ServerHello. */
    static byte[] server(byte[] random, ClientHello offer, TlsKeyShare share) {
        return server(random, offer, in -> share(in, share));
    }

    /** Encodes a HelloRetryRequest that asks for a key share of the given group. */
    static byte[] retry(ClientHello offer, int group) {
        return server(RETRY_RANDOM, offer, in -> in.number(2, group));
    }

    private static byte[] server(byte[] random, ClientHello offer, Consumer<TlsStructWriter> keyShare) {
        return TlsStructWriter.message(
                TlsHandshakeMessages.SERVER_HELLO,
                hello -> hello.number(2, TLS_1_2)
                        .bytes(random)
                        .opaque(1, offer.sessionId())
                        .number(2, offer.suite().number)
                        .number(1, 0)
                        .vector(
                                2,
                                extensions -> extensions
                                        .extension(SUPPORTED_VERSIONS, in -> in.number(2, TLS_1_3))
                                        .extension(KEY_SHARE, keyShare)));
    }

    /** Returns the first of our cipher suites that the remote peer has named, or null. */
    private static @Nullable CipherSuite commonSuite(List<CipherSuite> ours, int... theirs) {
        return ours.stream()
                .filter(suite -> Arrays.stream(theirs).anyMatch(number -> number == suite.number))
                .findFirst()
                .orElse(null);
    }

    /** A decoded ClientHello, with the cipher suite that we select from it. */
    record ClientHello(byte[] sessionId, CipherSuite suite, SortedMap<Integer, byte[]> extensions) {
        /** Decodes a ClientHello, and checks its version, compression and cipher suites. */
        static ClientHello read(byte[] message, List<CipherSuite> suites) throws TlsException {
            TlsStructReader in = TlsStructReader.body(message);
            readLegacyVersion(in);
            in.bytes(RANDOM_BYTES);
            byte[] sessionId = readSessionId(in);
            CipherSuite suite = commonSuite(suites, in.numbers(2));
            byte[] compressions = in.opaque(1, 1);
            SortedMap<Integer, byte[]> extensions = in.hasMore() ? in.extensions() : new TreeMap<>();
            in.finish();
            byte[] versions = extensions.get(SUPPORTED_VERSIONS);
            if (versions == null || !TlsStructReader.listHas(versions, 1, TLS_1_3)) {
                throw new TlsException(TlsAlert.PROTOCOL_VERSION, "tls-version", "the client does not offer TLS 1.3");
            }
            if (compressions.length != 1 || compressions[0] != 0) {
                throw TlsException.illegal("the client offers compression, which TLS 1.3 forbids");
            }
            if (suite == null) {
                throw new TlsException(
                        TlsAlert.HANDSHAKE_FAILURE,
                        "no-common-cipher",
                        "the client does not offer TLS_" + suites.getFirst() + "_SHA256");
            }
            return new ClientHello(sessionId, suite, extensions);
        }

        /** Returns a mandatory extension, and fails the handshake if it is missing. */
        byte[] required(int type) throws TlsException {
            return TlsHello.required(extensions, type);
        }

        boolean hasGroup(int group) throws TlsException {
            return TlsStructReader.listHas(required(SUPPORTED_GROUPS), 2, group);
        }

        /** Returns the client's key share for the group, or null. */
        byte @Nullable [] share(int group) throws TlsException {
            TlsStructReader in = TlsStructReader.of(required(KEY_SHARE));
            TlsStructReader list = in.vector(2, 0);
            in.finish();
            byte[] found = null;
            while (list.hasMore()) {
                int offered = list.number(2);
                byte[] keyExchange = list.opaque(2, 1);
                if (offered == group && found != null) {
                    throw TlsException.illegal(
                            "the client sent two key shares for group 0x" + Integer.toHexString(group));
                }
                found = offered == group ? keyExchange : found;
            }
            return found;
        }
    }

    /** A decoded ServerHello with its key share, or a HelloRetryRequest with the requested group or {@link #NO_GROUP}. */
    record ServerHello(boolean retry, CipherSuite suite, int group, byte[] keyExchange, byte @Nullable [] cookie) {
        static ServerHello read(byte[] message, List<CipherSuite> suites) throws TlsException {
            TlsStructReader in = TlsStructReader.body(message);
            readLegacyVersion(in);
            boolean retry = Arrays.equals(in.bytes(RANDOM_BYTES), RETRY_RANDOM);
            byte[] sessionId = readSessionId(in);
            CipherSuite suite = commonSuite(suites, in.number(2));
            int compression = in.number(1);
            SortedMap<Integer, byte[]> extensions = in.hasMore() ? in.extensions() : new TreeMap<>();
            in.finish();
            requireTls13(extensions.remove(SUPPORTED_VERSIONS));
            if (sessionId.length != 0 || suite == null || compression != 0) {
                throw TlsException.illegal(
                        "the server selected a session id, cipher suite or compression method that was not offered");
            }
            byte[] cookie = retry ? extensions.remove(COOKIE) : null;
            if (cookie != null) {
                TlsStructReader content = TlsStructReader.of(cookie);
                content.opaque(2, 1);
                content.finish();
            }
            int group = NO_GROUP;
            byte[] keyExchange = {};
            if (!retry || extensions.containsKey(KEY_SHARE)) {
                TlsStructReader share = TlsStructReader.of(required(extensions, KEY_SHARE));
                extensions.remove(KEY_SHARE);
                group = share.number(2);
                keyExchange = retry ? keyExchange : share.opaque(2, 1);
                share.finish();
            }
            requireNone(extensions);
            return new ServerHello(retry, suite, group, keyExchange, cookie);
        }

        private static void requireTls13(byte @Nullable [] supportedVersions) throws TlsException {
            String reason = "the server did not select TLS 1.3";
            if (supportedVersions == null) {
                throw new TlsException(TlsAlert.PROTOCOL_VERSION, "tls-version", reason);
            }
            TlsStructReader in = TlsStructReader.of(supportedVersions);
            int selected = in.number(2);
            in.finish();
            if (selected != TLS_1_3) {
                throw new TlsException(TlsAlert.ILLEGAL_PARAMETER, "tls-version", reason);
            }
        }
    }

    /** Rejects the extensions of a response that remain after the requested ones have been removed (§4.2). */
    static void requireNone(SortedMap<Integer, byte[]> extensions) throws TlsException {
        requireUnrecognized(extensions);
        if (!extensions.isEmpty()) {
            throw new TlsException(
                    TlsAlert.UNSUPPORTED_EXTENSION,
                    "unsupported-extension",
                    "the remote peer sent extension " + extensions.firstKey() + ", which was not requested");
        }
    }

    /** Rejects an extension that belongs in another message (§4.2). The allowed ones must have been removed. */
    static void requireUnrecognized(SortedMap<Integer, byte[]> extensions) throws TlsException {
        for (int type : extensions.keySet()) {
            if (RECOGNIZED.contains(type)) {
                throw TlsException.illegal("extension " + type + " is not allowed in this message");
            }
        }
    }

    /** Reads a field that has no meaning in TLS 1.3, except that it must not name SSL (appendix D.5). */
    private static void readLegacyVersion(TlsStructReader in) throws TlsException {
        if (in.number(2) <= SSL_3) {
            throw new TlsException(
                    TlsAlert.PROTOCOL_VERSION, "tls-version", "the remote peer uses SSL instead of TLS 1.3");
        }
    }

    private static byte[] readSessionId(TlsStructReader in) throws TlsException {
        byte[] sessionId = in.opaque(1, 0);
        if (sessionId.length > SESSION_ID_BYTES_MAX) {
            throw TlsException.malformed("the session id of " + sessionId.length + " bytes is too long");
        }
        return sessionId;
    }

    static byte[] required(SortedMap<Integer, byte[]> extensions, int type) throws TlsException {
        byte[] found = extensions.get(type);
        if (found == null) {
            throw new TlsException(
                    TlsAlert.MISSING_EXTENSION,
                    "missing-extension",
                    "the hello message lacks the required extension " + type);
        }
        return found;
    }
}

package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the text formats of secret keys. */
final class KeyTextParser {
    /** Matches a PEM block, including the RFC 1421 headers of OpenSSL's older formats. */
    private static final Pattern PEM = Pattern.compile(
            "-----BEGIN ([A-Z0-9 ]+)-----\\s((?:[A-Za-z0-9-]+: [^\\r\\n]*\\R)*)([A-Za-z0-9+/=\\s]*)-----END \\1-----");

    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]+={0,2}");
    private static final Pattern HEX_OF_MESSAGE = Pattern.compile("080[0-9]12([0-9a-fA-F]{2})+");
    /** Matches the secret key field of Kubo's configuration and of js-libp2p's peer id JSON, at any depth. */
    private static final Pattern JSON = Pattern.compile("\"[Pp]rivKey\"\\s*:\\s*\"([A-Za-z0-9+/=]+)\"");

    /** Matches a quoted string, as jq prints it. */
    private static final Pattern QUOTES = Pattern.compile("^([\"'])(.*)\\1$");

    private static final Pattern SPACE = Pattern.compile("\\s+");

    private KeyTextParser() {}

    static Identity decode(String text) {
        if (text.isBlank()) {
            throw new IllegalArgumentException("it is empty");
        }
        if (text.startsWith("ssh-") || text.startsWith("ecdsa-sha2-")) {
            throw new IllegalArgumentException(
                    "it is an SSH public key; create a secret key with 'starling key generate'");
        }
        if (text.contains("-----BEGIN ")) {
            // Single-line environment variables contain line breaks as backslash escapes.
            return pem(text.replace("\\r", "").replace("\\n", "\n"));
        }
        if (text.lines().anyMatch(line -> line.startsWith("secret "))) {
            return identity(text);
        }
        if (text.stripLeading().startsWith("{")) {
            return json(text);
        }
        String packed = QUOTES.matcher(SPACE.matcher(text).replaceAll("")).replaceAll("$2");
        if (HEX_OF_MESSAGE.matcher(packed).matches()) {
            return PrivateKeyProtobuf.decode(Bytes.fromHex(packed));
        }
        if (BASE64.matcher(packed).matches()) {
            return PrivateKeyProtobuf.decode(base64(packed));
        }
        throw new IllegalArgumentException("not a secret key in any known format; expected a Starling"
                + " identity file, PEM (PKCS #8) or a libp2p protobuf key");
    }

    private static Identity json(String text) {
        Matcher secrets = JSON.matcher(text);
        if (!secrets.find()) {
            throw new IllegalArgumentException("it is JSON without a field \"PrivKey\" or \"privKey\"");
        }
        String secret = secrets.group(1);
        if (secrets.find()) {
            throw new IllegalArgumentException("it is JSON with several fields \"PrivKey\"; use a file with only one");
        }
        return PrivateKeyProtobuf.decode(base64(secret));
    }

    private static Identity identity(String text) {
        String secret = "";
        String publicKey = "";
        for (String line : text.split("\n", -1)) {
            if (line.startsWith("secret ")) {
                secret = line.substring(7).trim();
            } else if (line.startsWith("public ")) {
                publicKey = line.substring(7).trim();
            }
        }
        Identity identity;
        Bytes expected;
        try {
            identity = Identity.ofSeed(Bytes.fromHex(secret));
            expected = PublicKey.ed25519(Bytes.fromHex(publicKey)).data();
        } catch (IllegalArgumentException damaged) {
            // The cause is dropped because its message might quote the secret.
            throw new IllegalArgumentException("a line \"secret\" or \"public\" does not hold 64 hexadecimal digits");
        }
        PrivateKeyProtobuf.requireMatchingPublicKey(identity, expected);
        return identity;
    }

    private static Identity pem(String text) {
        Matcher block = PEM.matcher(text);
        String found = "";
        while (block.find()) {
            String label = block.group(1);
            if (block.group(2).contains("ENCRYPTED")) {
                found = "ENCRYPTED PRIVATE KEY";
            } else if (label.equals("PRIVATE KEY")) {
                return Pkcs8.decode(base64(SPACE.matcher(block.group(3)).replaceAll("")));
            } else {
                found = label;
            }
        }
        throw new IllegalArgumentException(
                switch (found) {
                    case "" -> "a PEM block in it is damaged";
                    case "ENCRYPTED PRIVATE KEY" ->
                        "the key is encrypted; decrypt it first: openssl pkey -in FILE -out DECRYPTED";
                    case "PUBLIC KEY" -> "it holds the public key only; the secret one is needed";
                    default ->
                        "it holds a PEM block \"" + found
                                + "\"; an Ed25519 key in PKCS #8 has the label \"PRIVATE KEY\"";
                });
    }

    private static Bytes base64(String text) {
        try {
            return Bytes.wrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException damaged) {
            throw new IllegalArgumentException("its base64 is damaged; copy the key again");
        }
    }
}

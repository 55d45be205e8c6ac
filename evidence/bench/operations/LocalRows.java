import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.core.crypto.SealedBox;
import dev.starling.internal.core.crypto.SecretBox;
import dev.starling.internal.core.crypto.X25519;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.net.StateFolder;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.RoomCopies;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerStore;
import dev.starling.peer.ProtocolStore;
import dev.starling.reach.Ticket;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** The rows of encodings, ciphers, stores and commands. */
final class LocalRows extends Operations {
    /** Adds n things to a profile. */
    private interface Filling {
        void add(UserFolders profile, int count) throws Exception;
    }

    static void declare() {
        encodings();
        ciphers();
        stores();
        commands();
    }

    private static void encodings() {
        Work uris = n -> times(n, i -> sink = URI.create("tcp://192.0.2.7:4001/p2p/" + "x".repeat(46) + i).normalize().toString());
        row("parse-multiaddr", "parse and toString, n times", 5_000, n -> {
            String text = "/ip4/192.0.2.7/udp/4001/quic-v1/p2p/" + newPeerId();
            return times(n, _ -> sink = Multiaddr.parse(text).toString());
        }, "URI", uris);
        row("parse-peer-id", "parse and toString, n times", 5_000, n -> {
            String text = newPeerId().toString();
            return times(n, _ -> sink = PeerId.parse(text).toString());
        }, "URI", uris);
        row("parse-cid", "parse and toString, n times", 5_000, n -> {
            String text = Cid.v1(Cid.RAW, Multihash.sha2_256(Bytes.EMPTY)).toString();
            return times(n, _ -> sink = Cid.parse(text).toString());
        }, "URI", uris);
        row("parse-ticket", "parse and toString, n times", 2_000, n -> {
            String text = newTicket();
            return times(n, _ -> sink = Ticket.parse(text).toString());
        }, "URI", uris);
    }

    private static void ciphers() {
        row("crypto-identity", "generate, peerId, and a SignedEnvelope that is sealed and verified, n times", 30, n -> times(n, _ -> {
            Identity identity = Identity.generate(RANDOM);
            sink = List.of(identity.peerId(), PublicKey.ed25519(identity.publicKey()));
            require(SignedEnvelope.seal(identity, "d", Bytes.utf8("t"), Bytes.wrap(bytes(100))).verify("d"));
        }), "the JDK's Ed25519", n -> times(n, _ -> {
            KeyPair keys = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(keys.getPrivate());
            byte[] signed = signature.sign();
            signature.initVerify(keys.getPublic());
            sink = signature.verify(signed);
        }));
        row("crypto-sealed-box", "seal and open of 100 bytes, n times", 50, n -> {
            byte[] secret = bytes(32);
            byte[] key = X25519.publicKey(secret);
            return times(n, _ -> sink = SealedBox.open(SealedBox.seal(bytes(100), key, RANDOM), key, secret));
        }, "the JDK's X25519", n -> times(n, _ -> {
            KeyPair keys = KeyPairGenerator.getInstance("X25519").generateKeyPair();
            repeat(2, _ -> {
                KeyAgreement agreement = KeyAgreement.getInstance("X25519");
                agreement.init(keys.getPrivate());
                agreement.doPhase(keys.getPublic(), true);
                sink = agreement.generateSecret();
            });
        }));
        byte[] message = new byte[1 << 16];
        row("crypto-secret-box", "seal and open of 64 KiB, n times", 16, n -> {
            SecretBox box = new SecretBox(bytes(32));
            return times(n, _ -> sink = box.open(box.seal(bytes(24), message)));
        }, "the JDK's ChaCha20-Poly1305", n -> times(2 * n, _ -> {
            Cipher cipher = Cipher.getInstance("ChaCha20-Poly1305");
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(bytes(32), "ChaCha20"), new IvParameterSpec(bytes(12)));
            sink = cipher.doFinal(message);
        }));
    }

    private static void stores() {
        row("store-records", "ProtocolStore.add of n records of 100 bytes, until they are durable", 2_000, n -> {
            PeerStore store = closing(closing(StateFolder.open(folder())).store());
            return () -> addRecords(store, n);
        }, "a synced file", n -> {
            Path file = folder().resolve("f");
            return () -> Files.write(file, bytes(100 * n), StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        });
        row("store-open", "StateFolder.open, identity and records, with n records", 2_000, n -> {
            Path folder = folder();
            try (StateFolder state = StateFolder.open(folder); PeerStore store = state.store()) {
                state.identity();
                addRecords(store, n);
            }
            return () -> {
                StateFolder state = closing(StateFolder.open(folder));
                sink = state.identity();
                require(closing(state.store()).protocolStore("bench").records().size() == n);
            };
        }, "lines of a file", n -> {
            Path file = Files.writeString(folder().resolve("f"), ("x".repeat(99) + "\n").repeat(n));
            return () -> sink = Files.readAllLines(file);
        });
    }

    private static void commands() {
        Filling contacts = (profile, n) -> {
            StringBuilder text = new StringBuilder();
            repeat(n, i -> text.append("c" + i + " = \"" + newTicket() + "\"\n"));
            Files.writeString(profile.contactsFile(), text);
        };
        Filling tunnels = (profile, n) -> {
            contacts.add(profile, 1);
            StringBuilder text = new StringBuilder();
            repeat(n, i -> text.append("[expose.t" + i + "]\ntarget = \"" + (1_000 + i) + "\"\nallow = [\"c0\"]\n"));
            Files.writeString(profile.configFile(), text);
        };
        Filling invitations = (profile, n) -> {
            try (StateFolder state = StateFolder.open(HeldSpaces.folderIn(profile));
                    Peer peer = world().peer(KeyFile.read(profile.identityFile(), false), options -> options.store(state.store()))) {
                Space space = DocumentRows.space(peer);
                repeat(n, i -> space.invite("guest " + i, Role.WRITER));
                require(space.receipt().await(progress -> progress.saved(), WAIT));
            }
        };
        command("contacts-list", "contacts", 25, contacts, "contacts", "list");
        command("contacts-add", "contacts", 25, contacts, "contacts", "add", "new", "--force", "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA");
        command("status", "contacts", 25, contacts, "status");
        command("config", "tunnels", 10, tunnels, "config");
        command("rooms", "rooms", 3, (profile, n) -> repeat(n, i -> {
            NameFolder room = new NameFolder(profile, NameFolder.Kind.ROOM, "r" + i);
            RoomCopies.open(room, room.secretOr(NameFolder.newSecret(RANDOM)), _ -> {}).close();
        }), "rooms");
        command("groups", "groups", 3, (profile, n) -> repeat(
                n, i -> new NameFolder(profile, NameFolder.Kind.GROUP, "g" + i).secretOr(NameFolder.newSecret(RANDOM))), "groups");
        command("key", "contacts", 25, contacts, "key", "show", "identity.key");
        command("inspect", "contacts", 25, contacts, "inspect", "--srp", "00");
        command("space-list", "invitations", 20, invitations, "space", "list");
        command("space-show", "invitations", 20, invitations, "space", "show", "family");
    }

    private static void command(String name, String things, int size, Filling filling, String... arguments) {
        String line = String.join(" ", arguments);
        row("command-" + name, "starling " + line + ", with n " + things, size, n -> {
            Path home = newProfile();
            filling.add(new UserFolders(home, home), n);
            return () -> start(home, arguments);
        }, "starling id", _ -> {
            Path home = newProfile();
            return () -> start(home, "id");
        });
    }

    private static Path newProfile() throws Exception {
        Path home = folder();
        KeyFile.write(home.resolve("identity.key"), Identity.generate(RANDOM), KeyFormat.IDENTITY, false);
        return home;
    }

    /** Accepts the code 1, with which status reports that nothing runs, and inspect that its datagram is malformed. */
    private static void start(Path home, String... arguments) throws Exception {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addFirst(System.getenv("STARLING"));
        ProcessBuilder builder = new ProcessBuilder(line).directory(home.toFile());
        builder.environment().put("STARLING_HOME", home.toString());
        int code = builder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT).start().waitFor();
        require(code == 0 || (code == 1 && List.of("status", "inspect").contains(arguments[0])));
    }

    private static void addRecords(PeerStore store, int count) throws Exception {
        ProtocolStore records = store.protocolStore("bench");
        repeat(count, _ -> records.add(Bytes.wrap(bytes(100))));
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        store.whenDurable(durable::complete);
        require(durable.get());
    }

    private static PeerId newPeerId() {
        return Identity.generate(RANDOM).peerId();
    }

    private static String newTicket() {
        return Ticket.of(newPeerId(), List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/4001")), List.of()).toString();
    }
}

package dev.starling.node.host;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The access that {@code starling up} has granted last, and its bootstrap peers. They are stored, so that a typo followed by a restart does
 * not lock the owner out. They only limit what an invalid table admits, and never grant access. This class is not thread-safe.
 */
public final class AppliedSettings {
    private static final String BOOTSTRAP = "bootstrap";
    private static final String TARGET = "target.";
    private static final String ALLOW = "allow.";
    private static final String PUBLIC = "public.";

    private final Optional<Path> file;
    private final Properties stored = new Properties();
    private final Map<String, TunnelDeclaration> granted = new HashMap<>();
    private List<Multiaddr> bootstrap = List.of();

    /** Reads the profile's file. Without a profile, nothing is stored. */
    public AppliedSettings(Optional<UserFolders> profile) {
        file = profile.map(folders -> folders.owned().data().resolve("up.applied"));
        file.ifPresent(this::read);
    }

    private void read(Path path) {
        try (Reader text = Files.newBufferedReader(path)) {
            stored.load(text);
            bootstrap = words(BOOTSTRAP).map(Multiaddr::parse).toList();
            for (String key : stored.stringPropertyNames()) {
                if (key.startsWith(TARGET)) {
                    readGrant(key.substring(TARGET.length()));
                }
            }
        } catch (IOException | IllegalArgumentException | PeerException missingOrDamaged) {
            // An invalid table then admits no peer, which is reported with its mistake.
            granted.clear();
        }
    }

    private void readGrant(String name) {
        try {
            granted.put(
                    name,
                    new TunnelDeclaration(
                            name,
                            TunnelAddress.parse(stored.getProperty(TARGET + name, "")),
                            words(ALLOW + name)
                                    .map(id -> PeerId.parse(id).toString())
                                    .toList(),
                            Boolean.parseBoolean(stored.getProperty(PUBLIC + name))));
        } catch (IllegalArgumentException | PeerException unusable) {
            // Only this table then admits no peer while it is invalid.
        }
    }

    private Stream<String> words(String key) {
        return Arrays.stream(stored.getProperty(key, "").split(" ")).filter(word -> !word.isEmpty());
    }

    /** Returns the bootstrap peers of the previous run. */
    public List<Multiaddr> bootstrap() {
        return bootstrap;
    }

    /** Returns the services to run, which are the valid ones and what remains of the invalid ones, and forgets all other access. */
    public List<TunnelDeclaration> grant(
            List<TunnelDeclaration> valid, List<InvalidExposure> invalid, Contacts contacts) {
        List<TunnelDeclaration> all = new ArrayList<>(valid);
        for (InvalidExposure table : invalid) {
            Optional.ofNullable(granted.get(table.name()))
                    .flatMap(before -> table.narrow(before, contacts))
                    .ifPresent(all::add);
        }
        Map<String, TunnelDeclaration> earlier = Map.copyOf(granted);
        granted.clear();
        for (TunnelDeclaration one : all) {
            List<String> ids = TunnelDeclaration.idsOf(one.allowed(), contacts)
                    .map(PeerId::toString)
                    .toList();
            granted.put(one.name(), new TunnelDeclaration(one.name(), one.target(), ids, one.everyone()));
        }
        for (InvalidExposure table : invalid) {
            TunnelDeclaration before = earlier.get(table.name());
            if (before != null && !before.everyone() && table.named().stream().anyMatch(contacts::isDamaged)) {
                keepUnidentified(before, contacts);
            }
        }
        return all;
    }

    /** The table may still name a peer whose contact is unreadable, so that peer regains its access when the contact is repaired. */
    private void keepUnidentified(TunnelDeclaration before, Contacts contacts) {
        TunnelDeclaration now = granted.get(before.name());
        List<String> ids = before.allowed().stream()
                .filter(id -> contacts.nameOf(PeerId.parse(id)).isEmpty()
                        || contacts.memberIds().contains(PeerId.parse(id))
                        || (now != null && now.allowed().contains(id)))
                .toList();
        granted.put(before.name(), new TunnelDeclaration(before.name(), before.target(), ids, /* everyone= */ false));
    }

    /** Writes the file if it has changed, or deletes the outdated file and throws with {@code STORAGE}. */
    public void save(List<Multiaddr> bootstrapPeers) {
        Properties fields = new Properties();
        fields.setProperty(
                BOOTSTRAP, bootstrapPeers.stream().map(Multiaddr::toString).collect(Collectors.joining(" ")));
        granted.forEach((name, one) -> {
            fields.setProperty(TARGET + name, TunnelDeclaration.text(one.target()));
            fields.setProperty(ALLOW + name, String.join(" ", one.allowed()));
            fields.setProperty(PUBLIC + name, String.valueOf(one.everyone()));
        });
        if (file.isEmpty() || fields.equals(stored)) {
            return;
        }
        stored.clear();
        try {
            StringWriter text = new StringWriter();
            fields.store(text, null);
            StagedFile.replace(
                    file.get(), text.toString().getBytes(StandardCharsets.UTF_8), StagedFile.Access.OWNER_ONLY);
            stored.putAll(fields);
        } catch (IOException e) {
            try {
                // Deleting succeeds even on a full disk.
                Files.deleteIfExists(file.get());
            } catch (IOException readOnly) {
                e.addSuppressed(readOnly);
            }
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot write " + file.get() + ": " + FileProblems.text(e), e);
        }
    }
}

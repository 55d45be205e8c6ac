package dev.starling.node.chat;

import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The messages that wait in the stored conversation with one peer, which need not be a contact any more.
 *
 * @param file the stored conversation
 * @param unread the number of the peer's messages that no chat has shown
 * @param undelivered the number of own messages that the peer has not acknowledged
 * @param full whether the peer's further messages are refused until these are read
 * @param problem why the file cannot be read; the numbers are then 0
 */
public record ChatBacklog(PeerId peer, Path file, int unread, int undelivered, boolean full, Optional<String> problem) {
    /**
     * Returns the conversations that have waiting messages or cannot be read. It blocks on the disk, but takes no lock and writes
     * nothing, so any process can call it.
     *
     * @param profileData the folder in which the profile stores its data
     * @throws PeerException with {@code STORAGE} if the conversations cannot be listed
     */
    public static List<ChatBacklog> readAll(Path profileData) {
        Path folder = profileData.resolve(ChatLog.FOLDER);
        List<ChatBacklog> all = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*" + ChatLog.SUFFIX)) {
            for (Path file : files) {
                peerOf(file)
                        .map(peer -> ChatLog.backlog(peer, file))
                        .filter(one -> one.unread > 0 || one.undelivered > 0 || one.problem.isPresent())
                        .ifPresent(all::add);
            }
        } catch (NoSuchFileException noChats) {
            return List.of();
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot read the chats in " + folder + ": " + FileProblems.text(e), e);
        }
        all.sort(Comparator.comparing(ChatBacklog::file));
        return all;
    }

    private static Optional<PeerId> peerOf(Path file) {
        String name = String.valueOf(file.getFileName());
        try {
            return Optional.of(PeerId.parse(name.substring(0, name.length() - ChatLog.SUFFIX.length())));
        } catch (IllegalArgumentException anotherFile) {
            return Optional.empty();
        }
    }
}

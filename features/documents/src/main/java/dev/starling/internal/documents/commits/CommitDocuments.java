package dev.starling.internal.documents.commits;

import dev.starling.core.Bytes;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.PeerId;
import dev.starling.internal.documents.sync.CommitLog;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import java.lang.reflect.Constructor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** Creates the documents of spaces. */
public interface CommitDocuments {
    /** The only implementation, which is package-private beside {@link OpenDocument}. */
    CommitDocuments FACTORY = load();

    private static CommitDocuments load() {
        try {
            Constructor<?> constructor = Class.forName("dev.starling.documents.CommitDocument$Factory")
                    .getDeclaredConstructor();
            constructor.setAccessible(true);
            return (CommitDocuments) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot load the implementation of CommitDocuments", e);
        }
    }

    /** What a log calls on its document, without holding a lock that the log's own methods take. */
    interface Control {
        OpenDocument document();

        /** Applies the log's new updates. */
        void refresh();

        void onPresence(PeerId author, Bytes presence);

        /** Ends the document's work, because its space or its peer is closed. */
        void stop();
    }

    /** Opens the documents of one peer. */
    interface Opener {
        /** Returns an empty document, which the first {@link Control#refresh} loads. It does not block. */
        Control open(String name, CommitLog log, Consumer<String> problems);

        /** Returns a thread-safe generator that is suitable for keys. */
        RandomGenerator random();
    }

    /** May wait briefly for the peer's event loop. */
    Opener on(Peer peer, ProtocolHost host);
}

package dev.starling.internal.torrent.access;

import dev.starling.internal.torrent.client.Torrent;
import dev.starling.internal.torrent.client.TorrentEngine;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.peer.World;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.function.Consumer;

/** Calls the methods of the torrent API that are package-private because their signatures have internal types. */
public final class TorrentAccess {
    private TorrentAccess() {}

    /** Returns a download's torrent, which has the metadata and further statistics. */
    public static Torrent torrent(TorrentDownload download) {
        return (Torrent) call(download, "torrent", MethodType.methodType(Torrent.class));
    }

    /** Opens an engine with the address, the limits and the DHT settings of the options. */
    public static TorrentEngine openEngine(TorrentOptions options, World world) {
        return (TorrentEngine)
                call(options, "openEngine", MethodType.methodType(TorrentEngine.class, World.class), world);
    }

    /** Sets a listener for the torrent's name and files, and returns the options. */
    public static TorrentOptions onMetadata(TorrentOptions options, Consumer<? super Metainfo> listener) {
        return (TorrentOptions)
                call(options, "onMetadata", MethodType.methodType(TorrentOptions.class, Consumer.class), listener);
    }

    private static Object call(Object target, String name, MethodType type, Object... arguments) {
        try {
            return MethodHandles.privateLookupIn(target.getClass(), MethodHandles.lookup())
                    .bind(target, name, type)
                    .invokeWithArguments(arguments);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call " + name, e);
        }
    }
}

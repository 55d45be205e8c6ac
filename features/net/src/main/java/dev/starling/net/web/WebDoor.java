package dev.starling.net.web;

import dev.starling.documents.BrowserRooms;
import java.io.IOException;
import java.util.Set;
import java.util.function.Consumer;

/** @deprecated Use {@link RoomServer}. */
@Deprecated
public final class WebDoor implements AutoCloseable {
    private final RoomServer server;

    private WebDoor(RoomServer server) {
        this.server = server;
    }

    public record Settings(String host, int port, Set<String> origins, Consumer<String> refused) {
        public Settings {
            origins = new RoomServer.Settings(host, port, origins, refused).origins();
        }

        public static Settings of(String host, int port) {
            return new Settings(host, port, Set.of(), reason -> {});
        }
    }

    public static WebDoor open(BrowserRooms rooms, Settings settings, Site site) throws IOException {
        var converted =
                new RoomServer.Settings(settings.host(), settings.port(), settings.origins(), settings.refused());
        return new WebDoor(RoomServer.open(rooms, converted, site));
    }

    public long refusals() {
        return server.refusals();
    }

    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.close();
    }
}

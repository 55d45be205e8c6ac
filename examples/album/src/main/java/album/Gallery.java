package album;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.starling.spaces.Blob;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A read-only page for browsers. A player can seek in a video, of which this device fetches only the parts that are read. */
record Gallery(Album album) {
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,18})-(\\d{1,18})?");

    /** Returns the page's address, whose random path keeps the other users of the network out. */
    String serve(String host) throws IOException {
        String path = "/" + UUID.randomUUID() + "/";
        HttpServer server = HttpServer.create(new InetSocketAddress(host, 0), 0, path, exchange -> {
            try (exchange) {
                String id = exchange.getRequestURI().getPath().substring(path.length());
                if (id.isEmpty()) {
                    sendPage(exchange);
                } else if (album.find(id).isPresent()) {
                    sendFile(exchange, album.file(id));
                } else {
                    exchange.sendResponseHeaders(404, -1);
                }
            }
        });
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        return "http://" + host + ":" + server.getAddress().getPort() + path;
    }

    private void sendPage(HttpExchange exchange) throws IOException {
        StringBuilder html = new StringBuilder("<!doctype html><title>Album</title>");
        for (Album.Photo photo : album.photos()) {
            String medium = photo.name().endsWith(".mp4") ? "<video controls preload=none src=%s></video>" : "<img width=400 src=%s>";
            html.append(medium.formatted(photo.id()));
            photo.lines().forEach(line -> html.append("<p>" + line.replace("&", "&amp;").replace("<", "&lt;") + "</p>"));
        }
        exchange.getResponseHeaders().set("Content-Type", "text/html; charset=utf-8");
        exchange.sendResponseHeaders(200, 0);
        exchange.getResponseBody().write(html.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void sendFile(HttpExchange exchange, Blob file) throws IOException {
        Matcher range = RANGE.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Range")));
        long first = range.matches() ? Long.parseLong(range.group(1)) : 0;
        long end = range.matches() && range.group(2) != null ? Math.min(file.size(), Long.parseLong(range.group(2)) + 1) : file.size();
        int status = !range.matches() ? 200 : first < end ? 206 : 416;
        exchange.getResponseHeaders().set("Content-Range", "bytes " + (first < end ? first + "-" + (end - 1) : "*") + "/" + file.size());
        // Browsers recognize images and videos of this type, but never run a script in it.
        exchange.getResponseHeaders().set("Content-Type", "application/octet-stream");
        exchange.sendResponseHeaders(status, first < end ? end - first : -1);
        try (InputStream in = Channels.newInputStream(file.open().position(first))) {
            for (long at = first; at < end; at += 1 << 16) {
                exchange.getResponseBody().write(in.readNBytes((int) Math.min(1 << 16, end - at)));
            }
        }
    }
}

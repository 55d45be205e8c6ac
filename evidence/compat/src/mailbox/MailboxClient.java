import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A minimal client of magic-wormhole's mailbox protocol: {@code MailboxClient URL SIDE [HEX]}. It claims nameplate 7, opens its
 * mailbox, adds HEX if given, and prints the first message in the mailbox.
 */
public final class MailboxClient implements WebSocket.Listener {
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final StringBuilder partial = new StringBuilder();

    private MailboxClient() {}

    public static void main(String[] arguments) throws InterruptedException {
        MailboxClient client = new MailboxClient();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create(arguments[0]), client)
                .join();
        send(socket, "{'type':'bind','appid':'compat','side':'" + arguments[1] + "'}");
        send(socket, "{'type':'claim','nameplate':'7'}");
        String mailbox = client.await("claimed").replaceFirst(".*\"mailbox\":\"([^\"]+)\".*", "$1");
        send(socket, "{'type':'open','mailbox':'" + mailbox + "'}");
        if (arguments.length > 2) {
            send(socket, "{'type':'add','phase':'pake','body':'" + arguments[2] + "'}");
        }
        System.out.println(client.await("message"));
        socket.abort();
    }

    private static void send(WebSocket socket, String json) {
        socket.sendText(json.replace('\'', '"'), true).join();
    }

    private String await(String type) throws InterruptedException {
        for (String message; (message = received.poll(30, TimeUnit.SECONDS)) != null; ) {
            if (message.contains("\"type\":\"" + type + "\"")) {
                return message;
            }
        }
        throw new IllegalStateException("the server sent no message of type " + type);
    }

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean last) {
        partial.append(text);
        if (last) {
            received.add(partial.toString());
            partial.setLength(0);
        }
        socket.request(1);
        return null;
    }
}

package dev.starling.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException;
import dev.starling.peer.link.WebQuestion;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** RFC 9110 §14: parts of what stands at an address. */
@Tag("system")
class WebPageTest {
    private record Talk(byte[] got, String asked) {}

    /** Asks for five bytes from a place on; the server answers so, once. */
    private static Talk ask(long begin, String answer) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CompletableFuture<String> asked = new CompletableFuture<>();
            Thread.ofVirtual().start(() -> {
                try (Socket socket = server.accept()) {
                    BufferedReader in = new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII));
                    StringBuilder head = new StringBuilder();
                    for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                        head.append(line).append('\n');
                    }
                    socket.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                    asked.complete(head.toString());
                } catch (IOException e) {
                    asked.completeExceptionally(e);
                }
            });
            URI address = URI.create("http://127.0.0.1:" + server.getLocalPort() + "/film");
            WebQuestion question = new WebQuestion(address, ip -> true, 100, Optional.empty());
            return new Talk(WebPage.fetch(question.part(begin, 5)), asked.join());
        }
    }

    @Test
    void a_part_is_asked_for_by_its_first_and_last_byte() throws IOException {
        Talk talk = ask(
                7, "HTTP/1.1 206 Partial Content\r\nContent-Range: bytes 7-11/100\r\nContent-Length: 5\r\n\r\nhello");

        assertThat(talk.got()).asString().isEqualTo("hello");
        assertThat(talk.asked()).contains("\nRange: bytes=7-11\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 206 Partial Content\r\nContent-Range: bytes 0-4/100\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.1 416 Range Not Satisfiable\r\nContent-Length: 0\r\n\r\n"
            })
    void another_part_than_that_is_refused(String answer) {
        assertThatThrownBy(() -> ask(7, answer))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.PROTOCOL));
    }
}

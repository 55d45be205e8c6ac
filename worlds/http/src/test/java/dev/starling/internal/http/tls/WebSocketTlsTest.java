package dev.starling.internal.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A certificate that is renewed while its host runs, as those of most authorities are every few weeks. */
@Tag("system")
class WebSocketTlsTest {
    @TempDir
    private Path folder;

    /** The name in the certificate that whoever connects at this moment is shown. */
    private static String shown(WebSocketTls tls, Duration at) throws IOException {
        ByteBufAllocator buffers = ByteBufAllocator.DEFAULT;
        SslHandler asking = SslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .build()
                .newHandler(buffers);
        EmbeddedChannel server = new EmbeddedChannel(tls.accepted(buffers, at.toNanos()));
        EmbeddedChannel client = new EmbeddedChannel(asking);
        try {
            while (!asking.handshakeFuture().isDone()) {
                move(client, server);
                move(server, client);
            }
            X509Certificate certificate =
                    (X509Certificate) asking.engine().getSession().getPeerCertificates()[0];
            return certificate.getSubjectX500Principal().getName();
        } finally {
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
        }
    }

    private static void move(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        for (Object data = from.readOutbound(); data != null; data = from.readOutbound()) {
            to.writeInbound(data);
        }
    }

    private static void replace(Path file, Path by, int seconds) throws IOException {
        Files.copy(by, file, StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(file, FileTime.from(Instant.EPOCH.plusSeconds(seconds)));
    }

    @Test
    void a_renewed_certificate_is_shown_within_a_minute_and_half_a_renewal_changes_nothing() throws Exception {
        Certified old = Certified.make(folder, "old");
        Certified renewed = Certified.make(folder, "renewed");
        Path chain = folder.resolve("fullchain.pem");
        Path key = folder.resolve("privkey.pem");
        replace(chain, old.certificate(), 1);
        replace(key, old.key(), 1);
        WebSocketTls tls = new WebSocketTls(WebTlsOptions.NONE.certificate(chain, key));
        assertThat(shown(tls, Duration.ZERO)).isEqualTo("CN=old");

        replace(chain, renewed.certificate(), 2);
        assertThat(shown(tls, Duration.ofMinutes(2)))
                .as("the key is not there yet")
                .isEqualTo("CN=old");
        replace(key, renewed.key(), 2);
        assertThat(shown(tls, Duration.ofMinutes(4))).isEqualTo("CN=renewed");
    }
}

package dev.starling.internal.host.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only a file name that proves a recent version may replace the inspection of BouncyCastle's classes. */
class BouncyCastleCheckTest {
    @ParameterizedTest
    @CsvSource({
        "bcprov-jdk18on-1.84.jar, true",
        "bcprov-jdk18on-1.90.1.jar, true",
        "bcprov-jdk18on-1.100.jar, true",
        "bcprov-jdk18on-1.83.jar, false",
        "bcprov-jdk18on-1.78.1.jar, false",
        "bcprov-jdk15on-1.70.jar, false",
        "application.jar, false"
    })
    void a_jar_is_recent_from_version_1_84_on(String jar, boolean recent) throws IOException {
        URL resource = URI.create("jar:file:/lib/" + jar + "!/Any.class").toURL();
        ClassLoader loader = new ClassLoader(null) {
            @Override
            protected URL findResource(String name) {
                return resource;
            }
        };
        assertThat(BouncyCastleCheck.hasRecentJarName(loader)).isEqualTo(recent);
    }

    @Test
    void the_boot_class_path_has_no_file_name_to_trust() {
        assertThat(BouncyCastleCheck.hasRecentJarName(null)).isFalse();
    }
}

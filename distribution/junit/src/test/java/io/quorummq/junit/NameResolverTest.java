/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.ConnectionFactory;
import java.io.File;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A process chooses its resolver once, so this test needs a new one. */
final class NameResolverTest {
    @Test
    void brokerDoesNotReplaceTheApplicationsResolver() throws Exception {
        // The tests of this module have the distribution's jar, which applications do not.
        var classPath = new ArrayList<String>();
        for (var type : List.of(Application.class, BrokerClassLoader.class, ConnectionFactory.class)) {
            classPath.add(Path.of(type.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI())
                    .toString());
        }
        var process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--add-opens=java.base/java.net=ALL-UNNAMED",
                        "--class-path=" + String.join(File.pathSeparator, classPath),
                        Application.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                .contains("resolver: java.net.InetAddress$PlatformResolver");
    }

    static final class Application {
        private Application() {}

        static void main() throws Exception {
            var _ = BrokerClassLoader.runtime();
            var resolver = InetAddress.class.getDeclaredField("resolver");
            resolver.setAccessible(true);
            IO.println("resolver: " + resolver.get(null));
        }
    }
}

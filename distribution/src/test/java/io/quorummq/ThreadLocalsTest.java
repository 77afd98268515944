/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Lists the product's thread-locals, each with the reason why its value cannot be passed; see decision 48. */
final class ThreadLocalsTest {
    private static final String ALLOWED = """
            CpuBudget.CURRENT | The schema validator passes no context to a regular expression.
            EncodingFailures.CURRENT | A protocol's session swallows the exception of its encoder.
            ManagementFilters.CURRENT | Artemis parses the filter with a static factory.
            NonDurableArrivals.ROUTING | A queue gets the same call from the producer and from a later callback.
            RemovalReasons.ALL | Artemis acknowledges the messages of a purge itself, while consumers acknowledge others.
            RemovalReasons.NEXT | Artemis acknowledges for mirrors and moves, and has no parameter for the reason.
            RollbackWrites.OF_THIS_THREAD | Artemis passes no transaction when it returns messages to their queues.
            StompSubscriptions.REMOTE_ADDRESS | Artemis asks the server for the address, without the session.
            TLSEncode.DECODER | Artemis obtains its AMQP codec, which is not thread-safe, from a static method.
            TenantSessionServer.connectingUser | Artemis' session asks the server for its dependencies, without the user.
            TraceClientContext.CURRENT | Artemis does not tell a queue for which client it acts.
            OpenWireCallerTracker.LAST | Artemis does not pass on the OpenWire command that it is executing.
            """;

    private static final Pattern CREATION =
            Pattern.compile("(?:(\\w+)\\s*=\\s*)?(?:(?:new|extends) \\w*ThreadLocal\\b|ThreadLocal\\.withInitial)");

    @Test
    void onlyTheListedThreadLocalsExist() throws IOException {
        var found = new ArrayList<String>();
        search(Path.of("..").toRealPath(), found);

        assertThat(found)
                .containsExactlyInAnyOrderElementsOf(ALLOWED.lines()
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .toList());
    }

    private static void search(Path directory, List<String> found) throws IOException {
        try (var entries = Files.newDirectoryStream(directory, "[!.]*")) {
            for (var entry : entries) {
                var name = entry.getFileName().toString();
                if (name.endsWith(".java")) {
                    var source = Files.readString(entry);
                    if (source.contains("ThreadLocal")) {
                        CREATION.matcher(source)
                                .results()
                                .forEach(use -> found.add(name.replace(".java", ".") + use.group(1)));
                    }
                } else if (Files.isDirectory(entry) && mayHaveMainCode(entry)) {
                    search(entry, found);
                }
            }
        }
    }

    private static boolean mayHaveMainCode(Path directory) {
        if (directory.resolveSibling("main").endsWith("src/main")) {
            return directory.endsWith("main");
        }
        return !(directory.endsWith("target") && Files.exists(directory.resolveSibling("pom.xml")));
    }
}

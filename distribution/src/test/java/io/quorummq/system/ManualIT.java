/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the code blocks of each page as they are written, with the tarball and the default ports. The file
 * {@code src/test/resources/manual/scenarios} prepares the pages that need more than one node, and lists what does not run.
 */
@LongGroup.Manual
final class ManualIT {
    private static final Path REPOSITORY = Path.of("..");

    @AutoClose
    private static Sandbox machine;

    @BeforeAll
    static void install(@TempDir Path scratch) throws Exception {
        TestPrerequisites.programs("jq", "helm", "promtool", "openssl");
        machine = Sandbox.boot(scratch);
        machine.unpackTarball();
        machine.run("bin/quorummq class-archive");
        machine.write("checkout/README.md", Files.readString(REPOSITORY.resolve("README.md")));
        try (var files = Files.list(Path.of("src/test/resources/manual"))) {
            for (var file : files.toList()) {
                machine.write("/run/manual/" + file.getFileName(), Files.readString(file));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("pagesWithExamples")
    void examplesRun(String page) throws Exception {
        machine.run(
                "unshare --mount --net --pid --mount-proc --kill-child bash /run/manual/run-page " + page + " 2>&1");
    }

    static List<String> pagesWithExamples() throws IOException {
        var pages = new ArrayList<>(List.of("checkout/README.md", "CHANGELOG.md"));
        try (var files = Files.walk(REPOSITORY.resolve("docs"), 2)) {
            for (var file : files.sorted().toList()) {
                if (file.toString().endsWith(".md") && Files.readString(file).contains("```")) {
                    pages.add(REPOSITORY.relativize(file).toString());
                }
            }
        }
        return pages;
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Measures the heap of a Java process owned by the same user, using {@code jcmd}. */
public record JavaHeap(long pid) {
    /**
     * Matches the last line of the class histogram. The histogram's garbage collection and its totals work the same way
     * with every collector.
     */
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total\\s+\\d+\\s+(\\d+)\\s*$");

    private static final long ANSWER_SECONDS_MAX = 120;

    /** Forces a garbage collection and returns the size of the live objects in bytes. */
    public long liveBytes() throws IOException, InterruptedException {
        var answer = Files.createTempFile("quorummq-heap", ".txt");
        try {
            var process = new ProcessBuilder(jcmd(), Long.toString(pid), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .redirectOutput(answer.toFile())
                    .start();
            if (!process.waitFor(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IOException(
                        "process " + pid + " did not respond to jcmd within " + ANSWER_SECONDS_MAX + " s");
            }
            return parse(pid, Files.readString(answer, UTF_8));
        } finally {
            Files.deleteIfExists(answer);
        }
    }

    /** Extracts the total size from the output of {@code GC.class_histogram}. */
    public static long parse(long pid, String histogram) throws IOException {
        var total = TOTAL.matcher(histogram);
        if (!total.find()) {
            var told = histogram.strip().lines().reduce((first, last) -> last).orElse("nothing");
            throw new IOException("unexpected output from jcmd " + pid + " GC.class_histogram: " + told);
        }
        return Long.parseLong(total.group(1));
    }

    /** Returns the jcmd of the current Java installation or, if that has no tools, the one on the PATH. */
    private static String jcmd() {
        var own = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        return Files.isExecutable(own) ? own.toString() : "jcmd";
    }
}

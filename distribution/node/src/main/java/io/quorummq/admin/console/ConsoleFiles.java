/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.rest.api.ProblemType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Pattern;

/** Loads the console's static files from the class path. */
final class ConsoleFiles {
    private static final Pattern OWN = Pattern.compile("([a-z]+/)?[a-z-]+\\.(html|js|css|svg)");
    private static final String PREACT = "/META-INF/resources/webjars/preact/10.28.0/";
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";
    private static final Map<String, String> LIBRARIES = Map.of(
            "lib/preact-core.js",
            PREACT + "dist/preact.umd.js",
            "lib/preact-hooks.js",
            PREACT + "hooks/dist/hooks.umd.js",
            "lib/htm.js",
            "/META-INF/resources/_static/htm/3.1.1/dist/htm.module.js",
            "lib/uplot.js",
            UPLOT + "uPlot.esm.js",
            "lib/uplot.css",
            UPLOT + "uPlot.min.css");

    private ConsoleFiles() {}

    /**
     * Returns the contents of a static file.
     *
     * @param name the file's path relative to the console's URL path
     */
    static byte[] read(String name) {
        var resource = LIBRARIES.getOrDefault(name, "/console/" + name);
        try (var file = OWN.matcher(name).matches() ? ConsoleFiles.class.getResourceAsStream(resource) : null) {
            if (file == null) {
                throw ProblemType.NOT_FOUND.because("Page not found.");
            }
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

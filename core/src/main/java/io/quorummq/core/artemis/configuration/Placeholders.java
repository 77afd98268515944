/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.utils.XMLUtil;

/**
 * Resolves {@code ${name:default}} placeholders from system properties or environment variables, as Artemis does. The
 * properties that Artemis' start script would set default to paths in the instance directory.
 */
public record Placeholders(Path home) {
    private static final Pattern OF_THE_SCRIPT =
            Pattern.compile("\\$\\{\\s*(artemis\\.instance|artemis\\.instance\\.etc|data\\.dir)\\s*(:[^}]*)?\\}");

    public String fill(String text) {
        var directories = Map.of(
                "artemis.instance", home,
                "artemis.instance.etc", home.resolve("etc"),
                "data.dir", home.resolve("data"));
        var own = OF_THE_SCRIPT.matcher(text).replaceAll(found -> {
            var name = found.group(1);
            return Matcher.quoteReplacement(System.getProperty(name, String.valueOf(directories.get(name))));
        });
        return XMLUtil.replaceSystemPropsInString(own);
    }
}

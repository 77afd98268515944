/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Edits the broker.xml of a test cluster's node before the node is started. */
public record BrokerXmlEditor(Path home) {
    /** Replaces all matches of the pattern. Fails if that does not change the file. */
    public void replace(String pattern, String replacement) throws IOException {
        var file = home.resolve("etc/broker.xml");
        var text = Files.readString(file, UTF_8);
        var changed = text.replaceAll(pattern, replacement);
        if (changed.equals(text)) {
            throw new IllegalStateException(
                    "cannot edit the test node's configuration: nothing in " + file + " matches " + pattern);
        }
        Files.writeString(file, changed, UTF_8);
    }

    /** Adds a property to the plugin with the given simple class name. */
    void addProperty(String plugin, String key, Object value) throws IOException {
        var start = "(<broker-plugin class-name=\"[\\w.]+\\." + plugin + "\")";
        var file = home.resolve("etc/broker.xml");
        Files.writeString(file, Files.readString(file, UTF_8).replaceAll(start + "/>", "$1></broker-plugin>"), UTF_8);
        replace(start + ">", "$1><property key=\"" + key + "\" value=\"" + value + "\"/>");
    }
}

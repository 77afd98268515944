/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit.runtime;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.localcluster.BrokerXmlEditor;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The changes that turn the default {@code broker.xml} into a test configuration. The test's own edits are applied
 * last.
 */
record TestConfiguration(List<UnaryOperator<String>> edits) {
    void applyTo(Path home) throws IOException {
        var xml = new BrokerXmlEditor(home);
        xml.replace("protocols=CORE,[A-Z,]+;", "protocols=CORE,AMQP,OPENWIRE,STOMP,MQTT;");
        xml.replace("(key=\"push-allowed-networks\" value=\")[^\"]*", "$1127.0.0.0/8, ::1");
        // A quarter of this amount is written as a reserve file at the first start.
        xml.replace("<min-disk-free>\\w+", "<min-disk-free>32M");
        linkApplication(InstanceDirectory.at(home).lib());
        var file = InstanceDirectory.at(home).brokerXml();
        for (var edit : edits) {
            var text = Files.readString(file);
            var edited = edit.apply(text);
            if (edited.equals(text)) {
                throw new IllegalArgumentException(
                        "withBrokerXml: the edit did not change this text of broker.xml; check that the edit's "
                                + "search pattern occurs in it:\n" + text);
            }
            Files.writeString(file, edited);
        }
    }

    /** Creates a plugin folder whose only jar refers to the class path of the application, so that its plugins have their libraries. */
    private static void linkApplication(Path lib) throws IOException {
        var entries = Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getProperty("java.class.path"))
                .map(entry -> Path.of(entry).toAbsolutePath().toUri().toASCIIString())
                .collect(Collectors.joining(" "));
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, entries);
        var jar = Files.createDirectories(lib.resolve("application")).resolve("class-path.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.file.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/** The major and minor version of Artemis, which determine the files that it can read. */
record ArtemisVersion(int major, int minor) implements Comparable<ArtemisVersion> {
    private static final Pattern HOME = Pattern.compile("(?m)^\\s*ARTEMIS_HOME=['\"]?([^'\"\\r\\n]+)");
    private static final Pattern NUMBERS = Pattern.compile("artemis-server-([0-9]{1,4})\\.([0-9]{1,4})\\..*");

    /** Later versions write AMQP records that release 0.5.0 cannot read, and give other names to the queues of MQTT clients. */
    static final ArtemisVersion NEWEST_IMPORTABLE = new ArtemisVersion(2, 57);

    /**
     * Returns the version of the Artemis distribution that ran the instance, if that distribution is still installed.
     */
    static Optional<ArtemisVersion> of(Path instance) throws IOException {
        var profile = instance.resolve("etc").resolve("artemis.profile");
        if (!Files.isRegularFile(profile)) {
            return Optional.empty();
        }
        var home = HOME.matcher(TextFile.read(profile));
        var lib = home.find() ? instance.resolve(home.group(1).strip()).resolve("lib") : instance.resolve("lib");
        if (!Files.isDirectory(lib)) {
            return Optional.empty();
        }
        try (var jars = Files.list(lib)) {
            return jars.map(jar -> String.valueOf(jar.getFileName()))
                    .filter(name -> name.startsWith("artemis-server-"))
                    .flatMap(name -> parse(name).stream())
                    .findFirst();
        }
    }

    private static Optional<ArtemisVersion> parse(String name) {
        var numbers = NUMBERS.matcher(name);
        return numbers.matches()
                ? Optional.of(
                        new ArtemisVersion(Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))))
                : Optional.empty();
    }

    @Override
    public int compareTo(ArtemisVersion other) {
        return Comparator.comparingInt(ArtemisVersion::major)
                .thenComparingInt(ArtemisVersion::minor)
                .compare(this, other);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** Provides the QuorumMQ version, which is read from the JAR manifest. */
public final class VersionProvider implements IVersionProvider {
    public static String text() {
        return Objects.requireNonNullElse(
                VersionProvider.class.getPackage().getImplementationVersion(), "(not packaged)");
    }

    @Override
    public String[] getVersion() {
        return new String[] {
            "quorummq " + text(), "Java " + Runtime.version(),
        };
    }
}

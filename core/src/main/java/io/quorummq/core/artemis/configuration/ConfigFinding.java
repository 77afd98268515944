/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

/**
 * A configuration issue that the operator should know about.
 *
 * @param text a single line that starts with the file and, if known, the line number
 */
public record ConfigFinding(Severity severity, String text) {
    /** How much attention a finding needs, in ascending order. */
    public enum Severity {
        /** A file or setting that has no effect in QuorumMQ. */
        IGNORED("passed over"),
        /** Something that may be intended, and should be reviewed. */
        WARNING("warning"),
        /** An error, such as a misspelled option. It fails {@code quorummq check} and prevents the start. */
        ERROR("fault");

        private final String label;

        Severity(String label) {
            this.label = label;
        }
    }

    public static ConfigFinding ignored(String text) {
        return new ConfigFinding(Severity.IGNORED, text);
    }

    public static ConfigFinding warning(String text) {
        return new ConfigFinding(Severity.WARNING, text);
    }

    public static ConfigFinding error(String text) {
        return new ConfigFinding(Severity.ERROR, text);
    }

    public boolean isError() {
        return severity == Severity.ERROR;
    }

    /** Returns the line that commands print. */
    @Override
    public String toString() {
        return severity.label + ": " + text;
    }
}

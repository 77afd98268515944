/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

/**
 * A result that the specification does not allow.
 *
 * @param rule the same text for all deviations of one kind
 */
record Deviation(String rule, String detail) {
    @Override
    public String toString() {
        return rule + ": " + detail;
    }

    /** Ends a scenario that cannot continue. */
    static final class Fatal extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient Deviation deviation;

        Fatal(String rule, String detail) {
            super(rule + ": " + detail);
            deviation = new Deviation(rule, detail);
        }
    }
}

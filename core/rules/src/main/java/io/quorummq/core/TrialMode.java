/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * The setting for trying a node in a container, whose published ports do not look like loopback to it. The REST API and
 * the console then accept logins from other addresses without TLS.
 */
public final class TrialMode {
    public static final String VARIABLE = "QUORUMMQ_TRIAL";

    private TrialMode() {}

    /** Reads the system property that {@link #VARIABLE} sets. */
    public static boolean isEnabled() {
        var value = System.getProperty("quorummq.trial", "");
        return switch (value) {
            case "true" -> true;
            case "false", "" -> false;
            default -> throw new ConfigurationException(VARIABLE + " is '" + value + "'; allowed: true or false");
        };
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/**
 * Thrown when a setting is invalid. The message is a single line that names the setting, its value and the allowed
 * values.
 */
public final class ConfigurationException extends RuntimeException {
    /** Creates an exception without a cause. */
    public ConfigurationException(String message) {
        super(message);
    }

    /** Creates an exception with a cause that is worth logging. */
    public ConfigurationException(String message, Throwable cause) {
        super(message, cause);
    }
}

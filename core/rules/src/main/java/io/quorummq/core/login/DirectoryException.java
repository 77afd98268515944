/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

/** Thrown when a {@link Directory} does not authenticate a client. The message never contains the password. */
public final class DirectoryException extends Exception {
    private final boolean isOutage;

    /**
     * Creates an exception.
     *
     * @param isOutage whether the directory could not decide, as opposed to having rejected the login
     */
    public DirectoryException(String reason, boolean isOutage) {
        super(reason);
        this.isOutage = isOutage;
    }

    public boolean isOutage() {
        return isOutage;
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.io.IOException;

/** The cause of a {@link CmqTransportException} if the node did not accept a password. Nothing was done, and retrying is useless. */
final class LoginRejectedException extends IOException {
    private static final long serialVersionUID = 1;

    LoginRejectedException(String reason) {
        super(reason);
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.thread.FutureFailure;
import java.util.concurrent.CompletionException;

/** The access of one administrator's request to the cluster. */
record AdminAccess(Administration cluster, Credential caller, boolean allowsConfiguration) {

    /** Names the caller in the audit log. */
    String author() {
        return caller.secretId() + " (REST API)";
    }

    /** Returns the cluster for a request that reads or changes the live settings, if the operator allows that. */
    Administration configuration() {
        if (!allowsConfiguration) {
            throw ProblemType.CONFIGURATION_DISABLED.because("This node does not serve its configuration through the"
                    + " REST API. Set 'rest-allow-configuration' of CmqBridge in its broker.xml, and restart it.");
        }
        return cluster;
    }

    /** Returns the problem for the failure of an operation, and throws it again if it is a bug. */
    static Problem problemOf(Throwable thrown) {
        var failure = FutureFailure.cause(thrown);
        if (failure instanceof Problem problem) {
            return problem;
        }
        if (failure instanceof CredentialException) {
            return ProblemType.INVALID_REQUEST.because(String.valueOf(failure.getMessage()));
        }
        throw new CompletionException(failure);
    }
}

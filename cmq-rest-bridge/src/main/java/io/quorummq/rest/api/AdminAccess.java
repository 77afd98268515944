/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.thread.FutureFailure;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The access of one request to the cluster. Each method that reaches the cluster first checks the caller. */
final class AdminAccess {
    private final @Nullable Administration administration;
    private final Credential caller;
    private final boolean allowsConfiguration;

    AdminAccess(@Nullable Administration administration, Credential caller, boolean allowsConfiguration) {
        this.administration = administration;
        this.caller = caller;
        this.allowsConfiguration = allowsConfiguration;
    }

    Credential caller() {
        return caller;
    }

    Administration cluster() {
        return clusterIf(caller.isAdministrator(), Credential.ADMINISTRATOR);
    }

    /** Returns the cluster for a request that changes nothing and discloses no secret. */
    Administration view() {
        return clusterIf(caller.seesAdministration(), Credential.VIEWER);
    }

    /** Returns the status. Its IDs open a peer port that has no TLS, so only an administrator gets them. */
    CompletionStage<Map<String, Object>> status() {
        return view().status(caller.isAdministrator());
    }

    private Administration clusterIf(boolean isAllowed, String role) {
        if (!isAllowed) {
            throw ProblemType.PERMISSION_DENIED.because(caller.denial("This request", role));
        }
        if (administration == null) {
            throw ProblemType.UNAVAILABLE.because("This server is not a node of a cluster");
        }
        return administration;
    }

    /** Names the caller in the audit log. */
    String author() {
        return caller.secretId() + " (REST API)";
    }

    /** Returns the cluster for a request that reads or changes the live settings, if the operator allows that. */
    Administration configuration() {
        return ifConfigurable(cluster());
    }

    /** Works like {@link #configuration} for a request that reads the live settings without their secrets. */
    Administration configurationView() {
        return ifConfigurable(view());
    }

    private Administration ifConfigurable(Administration cluster) {
        if (!allowsConfiguration) {
            throw ProblemType.CONFIGURATION_DISABLED.because("This node does not serve its configuration through the"
                    + " REST API. Set 'rest-allow-configuration' of CmqBridge in its broker.xml, and restart it.");
        }
        return cluster;
    }

    /** Returns the problem for the failure of an operation, and throws it again if it is a bug. */
    static Problem problemOf(Throwable thrown) {
        var failure = FutureFailure.cause(thrown);
        return switch (failure) {
            case Problem problem -> problem;
            case CredentialException _ -> ProblemType.INVALID_REQUEST.because(String.valueOf(failure.getMessage()));
            default -> throw new CompletionException(failure);
        };
    }
}

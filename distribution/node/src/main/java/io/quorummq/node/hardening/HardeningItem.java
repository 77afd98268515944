/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.hardening;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The items of the hardening checklist that can be checked, in the order of {@code docs/security/checklist.md}. */
public enum HardeningItem {
    CLIENT_TLS("Acceptors that other machines can reach use TLS."),
    HTTP_TLS("Other machines reach the REST and CMQ APIs only over HTTPS."),
    REST_PLAINTEXT("The REST API rejects keys that were sent without TLS."),
    NODE_TLS("Nodes on a network authenticate each other with certificates."),
    PRIVATE_METRICS("Other machines need a login to read metrics."),
    OPENWIRE("OpenWire is not offered to other machines."),
    TRUSTED_PROXIES("Only listed load balancers can state the address of a client."),
    BROKER_TLS("Connections to other brokers use TLS and verify the certificate."),
    PUSH_NETWORKS("Push subscriptions cannot call the node itself or a cloud metadata service."),
    PERMISSIONS("Security settings exist if a credential has a role that is not built in."),
    CREDENTIAL_ROLES("No credential has the role quorummq-full-access."),
    KEY_LENGTH("Keys have at least 16 characters."),
    KEY_ROTATION("No key rotation is left unfinished."),
    CLUSTER_USER("Artemis' cluster user has no known password."),
    DIRECTORY_TLS("LDAP servers and OIDC providers are reached over TLS."),
    FILE_PERMISSIONS("Other local users cannot access the configuration, data and logs."),
    CA_KEY("The key of the cluster's certificate authority is not on the node."),
    THREE_NODES("The cluster has at least three nodes."),
    BACKUPS("Scheduled backups are written outside the instance directory."),
    AUDIT_LOG("The audit log is enabled.");

    private final String requirement;

    HardeningItem(String requirement) {
        this.requirement = requirement;
    }

    /** Returns the item with the given {@link #id}. */
    public static Optional<HardeningItem> withId(String id) {
        return Stream.of(values()).filter(item -> item.id().equals(id)).findFirst();
    }

    /** Returns the name that the manual and the command line use, such as {@code client-tls}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns one sentence that is true of an instance that passes. */
    public String requirement() {
        return requirement;
    }
}

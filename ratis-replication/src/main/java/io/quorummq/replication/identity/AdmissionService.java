/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.AdmissionLookup.AdmissionResult;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.util.LinkedHashMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The peer service that tells a node without an identity whether it may join the cluster, and under which UUID. */
public final class AdmissionService implements PeerService {
    static final String NAME = "admission";

    private static final String CLUSTER = "cluster.id";
    private static final String LABEL = "node.id";
    private static final String ANSWER = "answer";
    private static final String MEMBER = "node.uuid";

    private final UUID clusterId;
    private final AdmissionLookup admissions;

    public AdmissionService(UUID clusterId, AdmissionLookup admissions) {
        this.clusterId = clusterId;
        this.admissions = admissions;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        try {
            var values = KeyValueParser.parse("admission request", new String(request, UTF_8));
            var asking = values.uuid(CLUSTER);
            var label = values.label(LABEL);
            values.rejectUnknownKeys();
            if (!asking.equals(clusterId)) {
                return CompletableFuture.failedFuture(
                        new PeerRejectedException("this node belongs to cluster " + ClusterIds.shortForm(clusterId)
                                + ", node " + label + " to cluster " + ClusterIds.shortForm(asking)));
            }
            return admissions.find(label).thenApply(answer -> text(answer).getBytes(UTF_8));
        } catch (ConfigurationException e) {
            return CompletableFuture.failedFuture(new PeerRejectedException(String.valueOf(e.getMessage())));
        }
    }

    static String request(ClusterConfiguration cluster) {
        var values = new LinkedHashMap<String, String>();
        values.put(CLUSTER, cluster.clusterId().toString());
        values.put(LABEL, cluster.self());
        return KeyValueParser.text("", values);
    }

    static AdmissionResult parse(String node, String text) {
        var values = KeyValueParser.parse("response of node " + node, text);
        return switch (values.text(ANSWER)) {
            case "open" -> new AdmissionResult.Open(values.uuid(MEMBER));
            case "none" -> new AdmissionResult.None();
            default -> new AdmissionResult.Unknown();
        };
    }

    private static String text(AdmissionResult answer) {
        var values = new LinkedHashMap<String, String>();
        if (answer instanceof AdmissionResult.Open open) {
            values.put(ANSWER, "open");
            values.put(MEMBER, open.member().toString());
        } else {
            values.put(ANSWER, answer instanceof AdmissionResult.None ? "none" : "unknown");
        }
        return KeyValueParser.text("", values);
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.thread.Poller;
import io.quorummq.replication.identity.AdmissionLookup.AdmissionResult;
import io.quorummq.replication.identity.PeerBroadcaster.Outcome;
import io.quorummq.replication.peer.ClusterIds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains the Raft identity of a new or replacement node at its first start, by asking the other nodes until the leader
 * responds. The start fails unless an operator has admitted the node with {@code cluster add} or
 * {@code cluster replace}.
 */
final class AdmissionClient {
    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(AdmissionClient.class);

    private final ClusterConfiguration cluster;
    private final IdentityFiles files;
    private final PeerBroadcaster others;
    private final Poller poller;
    private volatile boolean isWaiting;

    AdmissionClient(ClusterConfiguration cluster, IdentityFiles files, PeerBroadcaster others, Poller poller) {
        this.cluster = cluster;
        this.files = files;
        this.others = others;
        this.poller = poller;
    }

    /**
     * Waits for a definite response from another node and returns the new identity. Throws if this node has not been
     * admitted.
     */
    MemberIdentity admit() throws InterruptedException {
        if (cluster.others().isEmpty()) {
            throw new ConfigurationException(
                    noIdentityMessage() + " and etc/cluster.properties lists no other node to ask; restore a backup, or"
                            + " create a new instance directory with 'quorummq create'");
        }
        while (true) {
            var unknown = new LinkedHashMap<String, String>();
            var answers = ask(unknown);
            for (var answer : answers) {
                if (answer instanceof AdmissionResult.Open open) {
                    isWaiting = false;
                    return join(open);
                }
            }
            if (answers.stream().anyMatch(AdmissionResult.None.class::isInstance)) {
                throw notAdmittedError();
            }
            if (!isWaiting) {
                LOG.info(
                        "{}; waiting for the leader to confirm whether node {} was admitted: {}",
                        noIdentityMessage(),
                        cluster.self(),
                        unknown);
                isWaiting = true;
            }
            poller.sleep(PAUSE);
        }
    }

    /** Returns whether this node is still waiting for a definite response. */
    boolean isWaiting() {
        return isWaiting;
    }

    private List<AdmissionResult> ask(Map<String, String> unknown) throws InterruptedException {
        var answers = new ArrayList<AdmissionResult>();
        var outcomes = others.ask(cluster.others(), AdmissionService.NAME, asked -> AdmissionService.request(cluster));
        outcomes.forEach((label, outcome) -> {
            if (outcome instanceof Outcome.Answered answered) {
                answers.add(AdmissionService.parse(label, answered.text()));
                unknown.put(label, "is not the leader");
            } else if (outcome instanceof Outcome.Refused refused) {
                // The endpoint belongs to a node of another cluster, or to one that has not finished starting. Only the
                // leader can deny admission.
                unknown.put(label, refused.reason());
            } else if (outcome instanceof Outcome.Silent silent) {
                unknown.put(label, silent.reason());
            }
        });
        return answers;
    }

    private MemberIdentity join(AdmissionResult.Open open) {
        var identity = MemberIdentity.admitted(cluster, open.member());
        files.write(identity);
        files.dropToken();
        LOG.info(
                "Admitted as member {} ({}) of cluster {}",
                cluster.self(),
                open.member(),
                ClusterIds.shortForm(cluster.clusterId()));
        return identity;
    }

    private ConfigurationException notAdmittedError() {
        var label = cluster.self();
        return new ConfigurationException(noIdentityMessage() + " and the cluster has not admitted node " + label
                + ". If the node lost its data, run 'quorummq cluster replace " + label
                + "' on another node; if it is new, run 'quorummq cluster add " + label + "=HOST'");
    }

    private String noIdentityMessage() {
        return files.data() + " holds no identity";
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.core.ConfigurationException;
import io.quorummq.replication.identity.Admissions.Answer;
import io.quorummq.replication.identity.OtherNodes.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Obtains a new identity from the cluster for a node that has neither a bootstrap token nor an identity, provided that
 * the cluster has admitted the node.
 */
final class Admission {
    static final Duration PAUSE = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

    private final ClusterConfiguration cluster;
    private final IdentityFiles files;
    private final OtherNodes others;
    private final Pause pause;
    private volatile boolean isWaiting;

    Admission(ClusterConfiguration cluster, IdentityFiles files, OtherNodes others, Pause pause) {
        this.cluster = cluster;
        this.files = files;
        this.others = others;
        this.pause = pause;
    }

    /**
     * Waits for a definite response from another node and returns the new identity. Throws if this node has not been
     * admitted.
     */
    MemberIdentity admit() throws InterruptedException {
        if (cluster.others().isEmpty()) {
            throw new ConfigurationException(
                    without() + " and etc/cluster.properties lists no other node to ask; restore a backup, or"
                            + " create a new instance directory with 'quorummq create'");
        }
        while (true) {
            var unknown = new LinkedHashMap<String, String>();
            var answers = ask(unknown);
            for (var answer : answers) {
                if (answer instanceof Answer.Open open) {
                    isWaiting = false;
                    return join(open);
                }
            }
            if (answers.stream().anyMatch(Answer.None.class::isInstance)) {
                throw refusal();
            }
            if (!isWaiting) {
                LOG.info(
                        "{}; waiting for the leader to confirm whether node {} was admitted: {}",
                        without(),
                        cluster.self(),
                        unknown);
                isWaiting = true;
            }
            pause.of(PAUSE);
        }
    }

    /** Returns whether this node is still waiting for a definite response. */
    boolean isWaiting() {
        return isWaiting;
    }

    private List<Answer> ask(Map<String, String> unknown) throws InterruptedException {
        var answers = new ArrayList<Answer>();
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

    private MemberIdentity join(Answer.Open open) {
        var identity = MemberIdentity.admitted(cluster, open.member());
        files.write(identity);
        files.dropToken();
        LOG.info("Admitted as member {} ({}) of cluster {}", cluster.self(), open.member(), cluster.clusterId());
        return identity;
    }

    private ConfigurationException refusal() {
        var label = cluster.self();
        return new ConfigurationException(without() + " and the cluster has not admitted node " + label
                + ". If the node lost its data, run 'quorummq cluster replace " + label
                + "' on another node; if it is new, run 'quorummq cluster add " + label + "=HOST'");
    }

    private String without() {
        return files.data() + " holds no identity";
    }
}

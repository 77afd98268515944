/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.core.thread.Futures;
import io.quorummq.replication.peer.ClusterIds;
import io.quorummq.replication.peer.NodeAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The status of all nodes of both sites at one moment.
 *
 * @param local the nodes of the site on which the command runs
 */
public record SiteSurvey(List<NodeEntry> local, List<NodeEntry> remote) {
    /**
     * One node.
     *
     * @param address its peer endpoint
     * @param failure why it has no status, or an empty string
     */
    public record NodeEntry(String node, NodeAddress address, Optional<SiteStatus> status, String failure) {
        boolean is(Predicate<SiteStatus> condition) {
            return status.filter(condition).isPresent();
        }
    }

    public SiteSurvey {
        local = List.copyOf(local);
        remote = List.copyOf(remote);
    }

    /** Asks all nodes, which takes a few seconds at most. */
    public static SiteSurvey take(SiteStorage files, SiteClient client) {
        var local = ask(files.site(), client);
        var remote = ask(files.state().other(), client);
        return new SiteSurvey(client.join(local), client.join(remote));
    }

    static CompletableFuture<List<NodeEntry>> ask(Site site, SiteClient client) {
        return Futures.allOf(site.nodes().entrySet().stream()
                .map(node -> client.send(node.getValue(), SiteCommand.STATUS, new SiteCommand.Greeting(null))
                        .handle((status, failure) -> {
                            var problem = failure != null
                                    ? SiteClient.describe(node.getValue(), failure)
                                    : status.site().cluster().equals(site.cluster())
                                            ? ""
                                            : "it belongs to cluster "
                                                    + ClusterIds.shortForm(
                                                            status.site().cluster()) + ", not to cluster "
                                                    + ClusterIds.shortForm(site.cluster());
                            return new NodeEntry(
                                    node.getKey(),
                                    node.getValue(),
                                    problem.isEmpty() ? Optional.of(status) : Optional.empty(),
                                    problem);
                        }))
                .toList());
    }

    /** Returns the statuses of the nodes that have responded. */
    public List<SiteStatus> statuses() {
        return Stream.concat(local.stream(), remote.stream())
                .flatMap(node -> node.status().stream())
                .toList();
    }

    static List<SiteStatus> statusesOf(List<NodeEntry> nodes) {
        return nodes.stream().flatMap(node -> node.status().stream()).toList();
    }

    /** Returns why this version cannot be a standby beside the nodes that have responded, if one of them is too old. */
    public Optional<String> oldNodeObstacle() {
        return statuses().stream()
                .filter(status -> status.details().isEmpty())
                .findFirst()
                .map(old -> "node " + old.node() + " of cluster "
                        + ClusterIds.shortForm(old.site().cluster())
                        + " runs a release before 0.5.0. Upgrade both sites to 0.5.0 first. Or make a backup, stop all nodes of"
                        + " both sites, and start them all with this version");
    }

    int newestGeneration() {
        return statuses().stream().mapToInt(SiteStatus::generation).max().orElse(0);
    }

    /** Returns whether the primary has ended its pairing with this site. */
    public boolean isRemoved() {
        return statusesOf(local).stream()
                .flatMap(status -> status.details().stream())
                .anyMatch(SiteStatus.Details::isRemoved);
    }
}

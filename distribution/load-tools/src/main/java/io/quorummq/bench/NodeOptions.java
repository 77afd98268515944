/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import picocli.CommandLine.Option;

/**
 * The command-line options that choose the node to connect to when a target's URL lists several. Every node accepts
 * clients, so without a choice the result would depend on whether the first listed node happens to be the leader.
 */
final class NodeOptions {
    private static final String LEADER = "leader";
    private static final String FOLLOWER = "follower";
    private static final int RESPONSE_MILLIS_MAX = 2000;

    @Option(
            names = "--through",
            paramLabel = "[NAME=]ROLE",
            description = "Node to connect to if the URI lists several: leader or follower (default: leader)."
                    + " Repeatable; with NAME, applies only to that target")
    private List<String> roles = new ArrayList<>();

    @Option(
            names = "--admin",
            paramLabel = "[NAME=]HOST:PORT,...",
            description = "Admin endpoints of the nodes that the URI lists, in the same order, for finding the leader"
                    + " (default: port 9090 plus each node's port offset)")
    private List<String> admins = new ArrayList<>();

    /** Throws {@link IllegalArgumentException} if an option is invalid for the targets to which it applies. */
    void check(List<BenchTarget> targets) {
        roles.forEach(text -> PerTargetOption.of(text).check("--through", targets));
        admins.forEach(text -> PerTargetOption.of(text).check("--admin", targets));
        for (var target : targets) {
            var nodes = NodeList.of(target.uri()).map(list -> list.nodes().size());
            var role = PerTargetOption.value(roles, target);
            if (role.isPresent()
                    && (nodes.isEmpty() || !List.of(LEADER, FOLLOWER).contains(role.get()))) {
                throw new IllegalArgumentException("--through=" + role.get() + " for target " + target.name()
                        + ", allowed: leader or follower, for a URI that lists several nodes");
            }
            var endpoints = givenAdminEndpoints(target);
            if (endpoints.isPresent()
                    && (endpoints.get().size() != nodes.orElse(0)
                            || !endpoints.get().stream().allMatch(text -> text.matches("[^/\\s]+:\\d{1,5}")))) {
                throw new IllegalArgumentException("--admin=" + String.join(",", endpoints.get()) + " for target "
                        + target.name() + ", allowed: one HOST:PORT for each node of a URI that lists several");
            }
        }
    }

    private Optional<List<String>> givenAdminEndpoints(BenchTarget target) {
        return PerTargetOption.value(admins, target).map(text -> List.of(text.split(",", -1)));
    }

    /**
     * Returns the target with a URL that leads to the chosen node. If no node has the role, this fails for a role that
     * was requested, and otherwise warns and keeps the URL, which may belong to another broker.
     */
    BenchTarget resolve(BenchTarget target, Consumer<String> warnings) throws IOException {
        var list = NodeList.of(target.uri()).orElse(null);
        if (list == null) {
            return target;
        }
        var requested = PerTargetOption.value(roles, target);
        var role = requested.orElse(LEADER);
        var endpoints = givenAdminEndpoints(target).orElseGet(list::usualAdminEndpoints);
        var found = IntStream.range(0, endpoints.size())
                .filter(node -> hasRole(endpoints.get(node), role))
                .findFirst();
        if (found.isPresent()) {
            var url = role.equals(LEADER) ? list.beginningWith(found.getAsInt()) : list.only(found.getAsInt());
            return new BenchTarget(target.name(), target.protocol(), url, target.login(), target.guard());
        }
        var problem = "no " + role + " was found at the admin endpoints " + String.join(",", endpoints)
                + "; set them with --admin";
        if (requested.isPresent()) {
            throw new IOException(problem);
        }
        warnings.accept("target " + target.name() + ": " + problem + ". This round may go through a follower");
        return target;
    }

    private static boolean hasRole(String admin, String role) {
        var leader = health(admin, LEADER);
        return role.equals(LEADER)
                ? leader == HttpURLConnection.HTTP_OK
                : leader == HttpURLConnection.HTTP_UNAVAILABLE && health(admin, "ready") == HttpURLConnection.HTTP_OK;
    }

    /** Returns the status code of a health check, or -1 if there is no response. */
    private static int health(String admin, String check) {
        try {
            var url = URI.create("http://" + admin + "/health/" + check).toURL();
            var connection = (HttpURLConnection) url.openConnection();
            connection.setConnectTimeout(RESPONSE_MILLIS_MAX);
            connection.setReadTimeout(RESPONSE_MILLIS_MAX);
            connection.setInstanceFollowRedirects(false);
            try {
                return connection.getResponseCode();
            } finally {
                connection.disconnect();
            }
        } catch (IOException unreachable) {
            return -1;
        }
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorummq.control.protocol.ClusterStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the {@code cluster} commands that an operator would run, so that the same checks apply. */
record CommandLineMembership(String launcher) implements Membership {
    @Override
    public List<String> nodes() throws IOException, InterruptedException {
        return replicas().map(replica -> replica.path("id").asText()).toList();
    }

    @Override
    public List<String> leaders() throws IOException, InterruptedException {
        return shards().valueStream()
                .map(shard -> shard.path("leader").asText())
                .toList();
    }

    /** Every node has a replica of shard 0. */
    private Stream<JsonNode> replicas() throws IOException, InterruptedException {
        return shards().at("/0/replicas").valueStream();
    }

    private JsonNode shards() throws IOException, InterruptedException {
        return new ObjectMapper().readTree(cluster("status", "--json")).path("shards");
    }

    @Override
    public void requireCanStop(String node) throws IOException, InterruptedException {
        cluster("status", "--can-stop", node);
    }

    @Override
    public void drain(String node) throws IOException, InterruptedException {
        // A node that has not joined has nothing to move, and the command rejects it.
        if (replicas()
                .noneMatch(replica -> replica.path("id").asText().equals(node)
                        && replica.path("role").asText().equals(ClusterStatus.ReplicaStatus.JOINING))) {
            cluster("drain", node);
        }
    }

    @Override
    public void remove(String node) throws IOException, InterruptedException {
        cluster("remove", node);
    }

    @Override
    public void assignZones(Map<String, String> zones) throws IOException, InterruptedException {
        for (var node : new ObjectMapper().readTree(cluster("plan", "--json")).path("nodes")) {
            var id = node.path("node").asText();
            var zone = zones.get(id);
            if (zone != null && !zone.equals(node.path("zone").textValue())) {
                cluster("zone", id, zone);
            }
        }
    }

    private String cluster(String... arguments) throws IOException, InterruptedException {
        var command = new ProcessBuilder(launcher, "cluster").redirectError(ProcessBuilder.Redirect.INHERIT);
        command.command().addAll(List.of(arguments));
        var process = command.start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("'quorummq cluster " + String.join(" ", arguments) + "' exited with code "
                    + process.exitValue() + (output.isBlank() ? "" : ": " + output.strip()));
        }
        return output;
    }
}

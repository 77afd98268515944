/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;

/** Runs the {@code cluster} commands that an operator would run, so that the same checks apply. */
record CommandLineMembership(String launcher) implements Membership {
    @Override
    public List<String> nodes() throws IOException, InterruptedException {
        // Every node has a replica of shard 0.
        return new ObjectMapper()
                .readTree(cluster("status", "--json"))
                .at("/shards/0/replicas")
                .valueStream()
                .map(replica -> replica.path("id").asText())
                .toList();
    }

    @Override
    public void requireCanStop(String node) throws IOException, InterruptedException {
        cluster("status", "--can-stop", node);
    }

    @Override
    public void drain(String node) throws IOException, InterruptedException {
        cluster("drain", node);
    }

    @Override
    public void remove(String node) throws IOException, InterruptedException {
        cluster("remove", node);
    }

    @Override
    public void assignZone(String node, String zone) throws IOException, InterruptedException {
        cluster("zone", node, zone);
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

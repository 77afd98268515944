/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialFile;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.NodeProcess;
import io.quorummq.localcluster.ProcessSignal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionTimeoutException;

/** A node that runs in a separate process, with access to its startup output. */
final class RunningNode implements AutoCloseable {
    private static final Duration START_OR_STOP_MAX = Duration.ofSeconds(60);

    private final NodeProcess process;
    private final Path out;
    private final Path err;
    private final List<String> ports;

    private RunningNode(NodeProcess process, Path out, Path err, List<String> ports) {
        this.process = process;
        this.out = out;
        this.err = err;
        this.ports = ports;
    }

    /** Starts a node and returns once it reports that it is ready. */
    static RunningNode start(DistributionLauncher launcher, Path scratch, String... arguments) throws IOException {
        return start(launcher, scratch, DistributionLauncher.freePorts(), arguments);
    }

    static RunningNode start(DistributionLauncher launcher, Path scratch, List<String> ports, String... arguments)
            throws IOException {
        var out = Files.createTempFile(scratch, "node", ".out");
        var err = Files.createTempFile(scratch, "node", ".err");
        var words = new ArrayList<String>(List.of("run"));
        words.addAll(List.of(arguments));
        words.addAll(ports);
        var node = new RunningNode(new NodeProcess(launcher.start(out, err, words)), out, err, ports);
        try {
            await().atMost(START_OR_STOP_MAX)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> node.out().contains("ready in ") || !node.process.isAlive());
        } catch (ConditionTimeoutException e) {
            node.close();
            throw e;
        }
        if (!node.process.isAlive()) {
            throw new AssertionError("the node ended: " + node.out() + node.err());
        }
        return node;
    }

    String out() {
        return read(out);
    }

    String err() {
        return read(err);
    }

    long pid() {
        return process.pid();
    }

    String port(String option) {
        return ports.get(ports.indexOf(option) + 1);
    }

    URI cmqEndpoint() {
        return URI.create(findInOutput("CMQ HTTP +(\\S+)"));
    }

    URI adminEndpoint() {
        return URI.create(findInOutput("admin +(\\S+)"));
    }

    Credential credential() {
        var id = findInOutput("secretId +(\\S+)");
        var file = Path.of(findInOutput("secretKey +in (.+)"));
        return CredentialFile.open(file).list().stream()
                .filter(one -> one.secretId().equals(id))
                .findFirst()
                .orElseThrow();
    }

    CmqClient client() {
        return client(credential());
    }

    CmqClient client(Credential credential) {
        return new CmqClient(
                cmqEndpoint(), credential, CmqClientSettings.DEFAULT, InstantSource.system(), new Random(1));
    }

    /** Returns the first capturing group of the pattern's first match in the node's output. */
    String findInOutput(String pattern) {
        var found = Pattern.compile(pattern).matcher(out());
        if (!found.find()) {
            throw new AssertionError("the node did not say " + pattern + ": " + out());
        }
        return found.group(1);
    }

    /** Suspends the process for the given time, as if its machine had been suspended. */
    void pause(Duration time) throws IOException, InterruptedException {
        ProcessSignal.STOP.sendTo(process.pid());
        Poller.SYSTEM.sleep(time);
        ProcessSignal.CONT.sendTo(process.pid());
    }

    /** Stops the node with SIGTERM and returns its exit code. */
    int stop() throws InterruptedException {
        process.terminate();
        return process.awaitExit(START_OR_STOP_MAX)
                .orElseThrow(() -> new AssertionError("it did not end: " + out() + err()));
    }

    @Override
    public void close() {
        process.kill();
        assertThat(LocalCluster.lockOrderViolation(out() + err())).isEmpty();
    }

    private static String read(Path file) {
        try {
            return Files.readString(file, UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import io.quorummq.config.ConfigOverrides;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.InstanceDirectoryInitializer;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.FileTrees;
import io.quorummq.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A temporary node for the demo, on free ports, whose instance directory is deleted when the node is closed. */
final class TemporaryNode implements AutoCloseable {
    private final InstanceDirectory home;
    private final Credential credential;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private @Nullable Node node;

    private TemporaryNode(InstanceDirectory home, Credential credential) {
        this.home = home;
        this.credential = credential;
    }

    /**
     * Creates an instance directory in the system's temporary directory, and passes it to the callback before anything
     * is logged.
     */
    static TemporaryNode create(SecureRandom random, Consumer<InstanceDirectory> beforeLogging) throws IOException {
        var home = InstanceDirectory.at(Files.createTempDirectory("quorummq-demo-"));
        var maker = new InstanceDirectoryInitializer(
                InstallationDirectory.ofThisProcess(), new InitialCredentialProvider(Map.of(), random));
        maker.createMissingFiles(home);
        var free = new EnumMap<Port, Integer>(Port.class);
        for (var port : Port.values()) {
            free.put(port, 0);
        }
        new ConfigOverrides(
                        new PortSettings(0, free),
                        Map.of(),
                        Map.of("quorummq.host", "127.0.0.1", HttpReceiver.ALLOWED, HttpReceiver.HOST))
                .systemProperties(home)
                .forEach(System::setProperty);
        beforeLogging.accept(home);
        return new TemporaryNode(home, maker.addFirstCredential(home).orElseThrow());
    }

    Node start(InstantSource clock, SecureRandom random) {
        var started = new Node(home, clock, random);
        node = started;
        started.start();
        return started;
    }

    Credential credential() {
        return credential;
    }

    Path directory() {
        return home.directory();
    }

    @Override
    public void close() throws IOException {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        if (node != null) {
            node.close();
        }
        FileTrees.delete(home.directory());
    }
}

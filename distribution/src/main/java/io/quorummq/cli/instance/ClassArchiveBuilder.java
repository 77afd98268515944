/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.DaemonThreadFactory;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers the creation of the class-data archive, which halves startup time. The launcher script builds a missing
 * archive in a separate process. A node requests this only after it has been ready long enough to finish its own
 * startup work.
 */
final class ClassArchiveBuilder {
    private static final Logger LOG = LoggerFactory.getLogger(ClassArchiveBuilder.class);
    private static final Duration REST = Duration.ofMinutes(1);

    private final InstallationDirectory installation;
    private final InstanceDirectory home;

    ClassArchiveBuilder(InstallationDirectory installation, InstanceDirectory home) {
        this.installation = installation;
        this.home = home;
    }

    /** Schedules the build in the background. A failure to build the archive is harmless. */
    void buildInBackground() {
        ScheduledExecutorService timer =
                Executors.newSingleThreadScheduledExecutor(new DaemonThreadFactory("class-archive"));
        // The archive for CLI commands takes only a few seconds to build and is useful as soon as there is a node to
        // call.
        BackgroundTasks.after(timer, Duration.ZERO, () -> build(true));
        BackgroundTasks.after(timer, REST, () -> build(false));
        timer.shutdown();
    }

    /** Returns the launcher invocation that builds the archive. It does nothing if the archive already exists. */
    ProcessBuilder launcherProcess(boolean isClientAlone) {
        var launcher = installation.directory().resolve("bin").resolve("quorummq");
        var maker = new ProcessBuilder(new ArrayList<>(List.of(launcher.toString(), "class-archive")));
        if (isClientAlone) {
            maker.command().add("--client");
        }
        maker.environment().put("QUORUMMQ_HOME", home.directory().toString());
        return maker;
    }

    private void build(boolean isClientAlone) {
        var maker =
                launcherProcess(isClientAlone).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
        maker.command().addAll(0, List.of("nice", "-n", "19"));
        try {
            var process = maker.start();
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "end-class-archive"));
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Failed to start building the class-data archive", e);
        }
    }
}

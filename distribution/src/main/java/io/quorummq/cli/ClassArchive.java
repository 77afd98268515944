/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.config.Home;
import io.quorummq.config.Installation;
import io.quorummq.core.thread.DaemonThreads;
import io.quorummq.core.thread.Unattended;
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
 * The class-data archive, with which a start costs half. The launcher makes it where it is missing, in a process of its own; a node
 * only asks for it, when it has been ready for long enough to have done its own work.
 */
final class ClassArchive {
    private static final Logger LOG = LoggerFactory.getLogger(ClassArchive.class);
    private static final Duration REST = Duration.ofMinutes(1);

    private final Installation installation;
    private final Home home;

    ClassArchive(Installation installation, Home home) {
        this.installation = installation;
        this.home = home;
    }

    /** Does not wait, and harms nobody if it cannot be made. */
    void makeLater() {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(new DaemonThreads("class-archive"));
        // that of commands takes few seconds, and is wanted as soon as there is a node to call
        Unattended.after(timer, Duration.ZERO, () -> make(true));
        Unattended.after(timer, REST, () -> make(false));
        timer.shutdown();
    }

    /** The launcher, which does nothing where there is one. */
    ProcessBuilder maker(boolean isClientAlone) {
        var launcher = installation.directory().resolve("bin").resolve("quorummq");
        var maker = new ProcessBuilder(new ArrayList<>(List.of(launcher.toString(), "class-archive")));
        if (isClientAlone) {
            maker.command().add("--client");
        }
        maker.environment().put("QUORUMMQ_HOME", home.directory().toString());
        return maker;
    }

    private void make(boolean isClientAlone) {
        var maker = maker(isClientAlone).redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD);
        maker.command().addAll(0, List.of("nice", "-n", "19"));
        try {
            var process = maker.start();
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroy, "end-class-archive"));
        } catch (IOException | IllegalStateException e) {
            LOG.debug("Failed to start building the class-data archive", e);
        }
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.testing.MissingPrerequisite;
import java.nio.file.Files;
import java.nio.file.Path;

/** Builds the image of the unpacked tarball in a sandbox, whose command {@code docker} then runs Podman. */
final class ContainerImage {
    static final String NAME = "quorummq:local";

    private ContainerImage() {}

    static void build(Sandbox machine) throws Exception {
        TestPrerequisites.programs("podman", "runc", "docker-compose");
        if (!Files.isDirectory(Path.of("/opt/container-base"))) {
            MissingPrerequisite.skipTest("the base image is missing; .ci/install-tools packages creates it");
        }
        for (var script : new String[] {"docker", "start-podman", "run-pod"}) {
            machine.copyResource(script, "/usr/local/bin");
        }
        machine.run("start-podman; docker build -t " + NAME + " .");
    }

    /** Returns the command line that runs a command, which may begin with variables, in a running container. */
    static String exec(String container, String command) {
        return "docker exec " + container + " env " + command;
    }
}

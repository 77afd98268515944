/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;

/** Simulates a container image by executing the Dockerfile in a sandbox, which stands in for the base image. */
record SimulatedContainerImage(Map<String, String> settings) {
    static SimulatedContainerImage build(Sandbox machine) throws Exception {
        var settings = new HashMap<String, String>();
        var lines = machine.run("grep '^[^#]' Dockerfile")
                .replace("\\\n", "")
                .lines()
                .toList();
        for (var line : lines) {
            var instruction = line.split(" ", 2);
            switch (instruction[0]) {
                case "COPY" ->
                    machine.run("mkdir -p" + line.substring(line.lastIndexOf(' ')) + "; cp -pR " + instruction[1]);
                case "RUN" -> machine.run("cd /; " + instruction[1]);
                default ->
                    assertThat(settings.put(instruction[0], instruction[1]))
                            .as(line)
                            .isNull();
            }
        }
        return new SimulatedContainerImage(settings);
    }

    /** Returns the command line that runs a command as the image's user and with its environment. */
    String commandInContainer(String command) {
        var user = settings.get("USER").split(":", 2);
        return "setpriv --reuid %s --regid %s --clear-groups --no-new-privs env -C / %s %s"
                .formatted(user[0], user[1], settings.get("ENV"), command);
    }

    String entryPoint() {
        return words("ENTRYPOINT") + " " + words("CMD");
    }

    String healthCheck() {
        return words("HEALTHCHECK");
    }

    private String words(String instruction) {
        return settings.get(instruction).replaceAll(".*\\[|[],]", "");
    }
}

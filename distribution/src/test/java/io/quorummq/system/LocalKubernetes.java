/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A real control plane of Kubernetes in a sandbox, from the programs on the {@code PATH}. It has one namespace, shop. */
record LocalKubernetes(Sandbox machine) {
    static final String NETWORK = "192.0.2.";
    static final String NAMESPACE = "/api/v1/namespaces/shop";

    private static final List<String> PROGRAMS =
            List.of("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "helm");

    static LocalKubernetes start(Sandbox machine) throws Exception {
        for (var program : PROGRAMS) {
            var file = Stream.of(System.getenv("PATH").split(":", -1))
                    .map(directory -> Path.of(directory, program))
                    .filter(Files::isExecutable)
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException(program + " is not on the PATH"));
            machine.runWithInput(file, "cd /usr/local/bin; cat >%s; chmod 755 %<s".formatted(program));
        }
        machine.copyResource("start-kubernetes", "/usr/local/bin");
        machine.run("start-kubernetes");
        return new LocalKubernetes(machine);
    }

    /** Prefixes a script, so that its {@code helm} and {@code kubectl} use this control plane. */
    static String asAdministrator(String script) {
        return "export HOME=/run/kubernetes KUBECONFIG=/run/kubernetes/config; " + script;
    }

    String run(String script) throws Exception {
        return machine.run(asAdministrator(script));
    }

    YamlValue get(String path) throws Exception {
        return parse(machine.run(curl(path)));
    }

    /** Returns the command line of a request. It uses curl, because kubectl takes much longer to start. */
    static String request(String method, String path, String json) {
        var type = method.equals("PATCH") ? "merge-patch+json" : "json";
        return "%s -X %s -H 'Content-Type: application/%s' -d '%s'".formatted(curl(path), method, type, json);
    }

    private static String curl(String path) {
        return "curl --config /run/kubernetes/curlrc 'https://" + NETWORK + "1:6443" + path + "?pretty=false'";
    }

    static YamlValue parse(String json) {
        return YamlValue.documents(json).get(0);
    }
}

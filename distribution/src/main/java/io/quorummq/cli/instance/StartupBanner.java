/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.ClientUrlFormatter;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.Terminal;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.ShellQuoter;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.node.Node;
import io.quorummq.rest.api.RestApi;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prints the startup banner: the node's endpoints, the login credential and a sample request. Each URL can be pasted
 * into a client. A secret key is printed only when it is first created, and only on a terminal, because any other output
 * may end up in a log.
 */
record StartupBanner(Node node, InstanceDirectory home, Terminal terminal) {

    /**
     * Prints the banner.
     *
     * @param made the credential that this start created for a new instance, if any
     */
    void print(PrintWriter out, @Nullable Credential made) {
        out.println("QuorumMQ " + VersionProvider.text() + ", home " + home.directory());
        for (var endpoint : node.cmqEndpoints()) {
            out.println("  CMQ HTTP   " + ClientUrlFormatter.of(endpoint));
            out.println("  REST API   " + ClientUrlFormatter.of(endpoint) + RestApi.ROOT);
        }
        for (var acceptor : node.acceptors()) {
            out.printf("  %-9s  %s%n", acceptor.name(), ClientUrlFormatter.of(acceptor));
            if (node.acceptorsOf("CORE").contains(acceptor)) {
                // It is not part of the URL, because the other libraries that use this port would reject it.
                out.println(
                        "             with the Artemis client, add the option " + ClusterEndpoints.CORE_CONFIRMATIONS);
            }
        }
        for (var protocol : List.of("STOMP", "MQTT")) {
            for (var acceptor : node.acceptorsOf(protocol)) {
                out.printf("  %-9s  %s%n", protocol, ClientUrlFormatter.of(acceptor, protocol));
            }
        }
        out.println("  admin      " + ClientUrlFormatter.of(node.adminEndpoint()));
        out.println("  console    "
                + node.consoleUrl()
                        .map(url -> ClientUrlFormatter.of(url) + url.getPath())
                        .orElse("disabled: outside loopback it requires 'https-port' of AdminPlugin in"
                                + " broker.xml"));
        var credentials = node.credentials();
        credentials.stream()
                .filter(Credential::canSign)
                .findFirst()
                .or(() -> credentials.stream().findFirst())
                .ifPresentOrElse(
                        credential -> printCredential(out, credential, made),
                        () -> out.println("  no credential: add one with 'quorummq credential add --home "
                                + ShellQuoter.of(home.directory()) + "'"));
    }

    /** Returns the client endpoints as a single line. */
    String addresses() {
        var addresses = new ArrayList<String>();
        node.cmqEndpoints().forEach(endpoint -> addresses.add(ClientUrlFormatter.of(endpoint)));
        node.acceptors().forEach(acceptor -> addresses.add(ClientUrlFormatter.of(acceptor)));
        return String.join(", ", addresses);
    }

    private void printCredential(PrintWriter out, Credential credential, @Nullable Credential made) {
        out.println("  secretId   " + credential.secretId());
        out.println("  secretKey  " + keyOf(credential, made));
        out.println("Try this request, with the secretKey as password:");
        out.println("  curl -u " + credential.secretId() + " "
                + ClientUrlFormatter.of(node.cmqEndpoints().get(0)) + RestApi.ROOT + "/queues");
    }

    private String keyOf(Credential credential, @Nullable Credential made) {
        if (terminal.isPresent() && made != null && made.secretId().equals(credential.secretId())) {
            return made.secretKey();
        }
        return StoredKeys.isPlaintext(credential.secretKey()) ? "in " + home.credentials() : "stored only as a hash";
    }
}

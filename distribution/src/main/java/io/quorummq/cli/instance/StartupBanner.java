/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.cli.option.ClientUrlFormatter;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.Terminal;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.ShellQuoter;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.HttpSignature;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.node.Node;
import io.quorummq.rest.api.RestApi;
import java.io.PrintWriter;
import java.net.URI;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Prints the startup banner: the node's endpoints, the login credential and a sample request. Each URL can be pasted
 * into a client. A secret key is printed only when it is first created, because the output of a service ends up in the
 * system journal.
 */
final class StartupBanner {
    private static final String PATH = "/v2/index.php";

    private final Node node;
    private final InstanceDirectory home;
    private final InstantSource clock;
    private final RandomGenerator random;

    StartupBanner(Node node, InstanceDirectory home, InstantSource clock, RandomGenerator random) {
        this.node = node;
        this.home = home;
        this.clock = clock;
        this.random = random;
    }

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
        // The signed sample request is also a secret for the two hours in which it is valid.
        if ("false".equals(System.getProperty("quorummq.banner.secrets"))) {
            out.println("  credential in " + home.credentials());
            return;
        }
        out.println("  secretId   " + credential.secretId());
        out.println("  secretKey  " + (credential.equals(made) ? credential.secretKey() : "in " + home.credentials()));
        var endpoint = node.cmqEndpoints().get(0);
        // Scripts may run the signed request, which needs no key.
        if (credential.canSign() && !Terminal.ofThisProcess().isPresent()) {
            out.println("Try this request (valid for two hours):");
            out.println("  curl '" + signedListQueue(endpoint, credential) + "'");
        } else {
            out.println("Try this request, with the secretKey as password:");
            out.println("  curl -u " + credential.secretId() + " " + ClientUrlFormatter.of(endpoint) + RestApi.ROOT
                    + "/queues");
        }
    }

    /**
     * Returns a read-only request that works in any state of the broker, signed for the host and port that curl will
     * send.
     */
    private String signedListQueue(URI endpoint, Credential credential) {
        var address = URI.create(ClientUrlFormatter.of(endpoint));
        var parameters = new TreeMap<String, String>();
        parameters.put("Action", "ListQueue");
        parameters.put("Nonce", Integer.toString(random.nextInt(1, Integer.MAX_VALUE)));
        parameters.put("SecretId", credential.secretId());
        parameters.put("SignatureMethod", "HmacSHA256");
        parameters.put("Timestamp", Long.toString(clock.instant().getEpochSecond()));

        return address + PATH + "?"
                + new HttpSignature().signedForm(credential, "GET", address.resolve(PATH), parameters);
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.config.Port;
import io.quorummq.console.ConsoleClient;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Random;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * The loopback ports of a node of any version, with a client for each.
 *
 * @param clock the node's clock, with which requests are signed
 */
record NodeEndpoints(int httpPort, int adminPort, int acceptorPort, InstantSource clock) {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static NodeEndpoints of(LocalNode node) {
        return new NodeEndpoints(
                node.socketAddress(Port.CMQ).getPort(),
                node.socketAddress(Port.ADMIN).getPort(),
                node.socketAddress(Port.CORE).getPort(),
                InstantSource.system());
    }

    static NodeEndpoints atOffset(int portOffset) {
        return new NodeEndpoints(
                Port.CMQ.defaultNumber() + portOffset,
                Port.ADMIN.defaultNumber() + portOffset,
                Port.CORE.defaultNumber() + portOffset,
                InstantSource.system());
    }

    /** Calls the REST API with a request such as {@code PUT /queues/orders {"trace": true}}. */
    HttpResponse<String> rest(Credential user, String request) throws IOException, InterruptedException {
        var words = request.split(" ", 3);
        var login = Base64.getEncoder().encodeToString((user.secretId() + ":" + user.secretKey()).getBytes(UTF_8));
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + httpPort + "/api/v1" + words[1]))
                        .header("Authorization", "Basic " + login)
                        .method(words[0], BodyPublishers.ofString(words.length > 2 ? words[2] : ""))
                        .timeout(Duration.ofMinutes(1))
                        .build(),
                BodyHandlers.ofString());
    }

    /** Makes a REST request that must succeed, and returns the body of the response. */
    String require(Credential user, String request) throws IOException, InterruptedException {
        var response = rest(user, request);
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isBetween(200, 299);
        return response.body();
    }

    boolean isReady() throws InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + "/health/ready"));
        try {
            return HTTP.send(request.build(), BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    ConsoleClient console(Credential user) throws Exception {
        return ConsoleClient.of("127.0.0.1:" + adminPort).loggedIn(user);
    }

    CmqClient cmq(Credential user) {
        return new CmqClient(
                URI.create("http://127.0.0.1:" + httpPort), user, CmqClientSettings.DEFAULT, clock, new Random());
    }

    ActiveMQConnectionFactory core() {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + acceptorPort + "?useTopologyForLoadBalancing=false");
    }

    JmsConnectionFactory amqp() {
        return new JmsConnectionFactory("amqp://127.0.0.1:" + acceptorPort);
    }
}

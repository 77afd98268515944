/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Calls the API server of Kubernetes with the service account of the pod in which it runs. */
final class KubernetesApi {
    private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(30);

    private final ObjectMapper json = new ObjectMapper();
    private final String server;
    private final String namespace;
    private final HttpClient http;

    KubernetesApi(String host, String port) throws IOException, GeneralSecurityException {
        server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        namespace = Files.readString(ACCOUNT.resolve("namespace")).strip();
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(trustingClusterAuthority())
                .build();
    }

    private static SSLContext trustingClusterAuthority() throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (var in = Files.newInputStream(ACCOUNT.resolve("ca.crt"))) {
            for (var certificate : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), certificate);
            }
        }
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        var context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    String namespace() {
        return namespace;
    }

    /** Returns an object, or a missing node if it does not exist. */
    JsonNode get(String path) throws IOException, InterruptedException {
        return call("GET", path, "application/json", "");
    }

    /** Returns the response, or a missing node if the object does not exist. Throws for any other error. */
    JsonNode call(String method, String path, String contentType, String body)
            throws IOException, InterruptedException {
        // The kubelet replaces the token before it expires.
        var token = Files.readString(ACCOUNT.resolve("token")).strip();
        var request = HttpRequest.newBuilder(URI.create(server + path))
                .method(method, BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", contentType)
                .timeout(RESPONSE_MAX)
                .build();
        var response = http.send(request, BodyHandlers.ofString());
        if (response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND) {
            return MissingNode.getInstance();
        }
        var result = json.readTree(response.body());
        if (response.statusCode() >= HttpURLConnection.HTTP_MULT_CHOICE) {
            throw new IOException(method + " " + path + " failed with status " + response.statusCode() + ": "
                    + result.path("message").asText());
        }
        return result;
    }
}

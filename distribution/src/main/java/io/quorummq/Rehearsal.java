/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.quorummq.cli.logging.LoggingSetup;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.socket.OpenPorts;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.PeerPort;
import io.quorummq.replication.peer.PeerService;
import io.quorummq.replication.peer.PeerServiceRegistry;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Runs typical CLI commands so that {@code class-archive} can store the classes that they load in a class-data archive, which
 * speeds up later starts. The commands call stub servers, because a real node would add all of its own classes to the
 * archive.
 */
public final class Rehearsal {
    private static final String HOST = "127.0.0.1";
    private static final List<String> COMMANDS = List.of(
            "queue list",
            "queue list --json",
            "queue list --table",
            "queue browse q",
            "queue redrive q --no-wait",
            "connections",
            "definitions export",
            "queue show q",
            "queue create q trace=1",
            "send q text",
            "receive q",
            "topic list",
            "subscription list t",
            "publish t text",
            "credential list",
            "cluster status");
    private static final String ANSWER = """
        {"code":0,"message":"","createTime":1,"msgList":[{"msgId":"1"}],"msgInfoList":[{"msgId":"1"}],
         "queueList":[{"queueName":"q","oldestMillis":1}]}""";

    private Rehearsal() {}

    /** Runs the commands. This leaves an instance directory in the temporary directory, which the caller deletes. */
    public static void main(String[] args) throws IOException {
        LoggingSetup.off();
        var cluster = new UUID(0, 1);
        var peer = freeAddress();
        var port = new PeerPort(new PeerServiceRegistry(cluster, Runnable::run).add(new Status()), null).listen(peer);
        var http = answering();
        try (port) {
            var home = home(cluster, peer, http.getAddress().getPort());
            for (var command : COMMANDS) {
                if (Main.execute(Stream.concat(Stream.of(command.split(" ")), Stream.of("--home=" + home.directory()))
                                .toArray(String[]::new))
                        != 0) {
                    throw new IllegalStateException(
                            "cannot build the class-data archive: the sample command '" + command + "' failed");
                }
            }
        } finally {
            http.stop(0);
        }
    }

    private static NodeAddress freeAddress() throws IOException {
        try (var socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return new NodeAddress(HOST, socket.getLocalPort());
        }
    }

    private static HttpServer answering() throws IOException {
        var http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var answer = ANSWER.getBytes(UTF_8);
        http.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, answer.length);
                exchange.getResponseBody().write(answer);
            }
        });
        http.start();
        return http;
    }

    private static InstanceDirectory home(UUID cluster, NodeAddress peer, int cmqPort) throws IOException {
        var home = InstanceDirectory.at(Files.createTempDirectory("rehearsal"));
        Files.createDirectories(home.etc());
        Files.createDirectories(home.data());
        Files.writeString(home.credentials(), "AKIDrehearsal key roles=quorummq-admin");
        Files.writeString(home.cluster(), "version=1\ncluster.id=" + cluster + "\nnode.id=n1\nnode.n1=" + peer);
        Files.writeString(home.cmqEndpoint(), "http://" + HOST + ":" + cmqPort);
        if (!SocketOwners.isSupported()) {
            OpenPorts.announce(home.openPorts(), List.of(URI.create("http://" + HOST + ":" + cmqPort)));
        }
        return home;
    }

    private static final class Status implements PeerService {
        @Override
        public String name() {
            return ClusterRequest.SERVICE;
        }

        @Override
        public CompletableFuture<byte[]> call(byte[] request) {
            var replica =
                    new ReplicaStatus("n1", "", HOST, ReplicaStatus.LEADER, 1, 1, 0, 0, 0.0, ReplicaStatus.OK, 1, null);
            return CompletableFuture.completedFuture(JsonCodec.bytes(
                    new ClusterStatus("", List.of(new ShardStatus("0", "n1", 1, List.of(replica))), List.of(), 1)));
        }
    }
}

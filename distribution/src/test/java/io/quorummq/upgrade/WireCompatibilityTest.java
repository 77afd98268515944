/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.control.metadata.BrokerConfigFingerprint;
import io.quorummq.control.metadata.LastLeaderRecord;
import io.quorummq.control.protocol.ClusterStatus;
import io.quorummq.control.protocol.ClusterStatus.ReplicaStatus;
import io.quorummq.control.protocol.ClusterStatus.ShardStatus;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.core.credential.ClusterCredentialStore;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.ImplicitAccess;
import io.quorummq.replication.store.Entry;
import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.FileOperation;
import io.quorummq.rest.request.AuthenticatedRequest;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Tests that the classes of the old release can read the records and requests of the current version, and vice versa.
 */
final class WireCompatibilityTest {
    private static final BrokerConfigFingerprint BEHAVIOUR = new BrokerConfigFingerprint("0123456789abcdef", 10L << 20);

    private static URLClassLoader old;

    @BeforeAll
    static void load() throws IOException {
        old = OldRelease.classLoader(ReleaseFixtures.V0_1_0);
    }

    @AfterAll
    static void close() throws IOException {
        old.close();
    }

    @Test
    void oldNodeCanReadLeaderRecordAtFirstLevel() throws Exception {
        var text = new LastLeaderRecord("n2", BEHAVIOUR, 1).text();

        assertThat(read("config.BrokerBehaviour$LastLeader", "of", String.class, text))
                .hasToString("LastLeader[label=n2, behaviour=BrokerBehaviour[hash=0123456789abcdef,"
                        + " journalFileBytes=10485760]]");
    }

    @Test
    void oldNodeRejectsLeaderRecordAboveFirstLevelWithReason() {
        var text = new LastLeaderRecord("n2", BEHAVIOUR, 2).text();

        assertThatThrownBy(() -> read("config.BrokerBehaviour$LastLeader", "of", String.class, text))
                .hasRootCauseInstanceOf(NumberFormatException.class)
                .hasRootCauseMessage("For input string: \"this node's version is too old for its cluster\"");
    }

    @Test
    void oldNodeReadsCredentialsUntilOneHasRoles() throws Exception {
        var book = new ClusterCredentialStore("the cluster's", "# people\nAKIDold key\n");
        var added = ImplicitAccess.storedForm(book.with(new Credential("AKIDnew", "another").withFullAccess()));

        assertThat(oldBook(added)).extracting("lines.byId").asString().contains("AKIDold", "AKIDnew");
        assertThatThrownBy(() -> oldBook(book.changed("AKIDold", old -> old.withRoles(List.of("amq")))))
                .hasRootCauseMessage("the cluster's line 2: a credential is two words, secretId and secretKey, not 3");
    }

    private static Object oldBook(String text) throws ReflectiveOperationException {
        return old.loadClass("io.quorummq.core.credential.CredentialBook")
                .getConstructor(String.class, String.class)
                .newInstance("the cluster's", text);
    }

    @Test
    void forwardedRequestsAreCompatibleInBothDirections() throws Exception {
        var request = new AuthenticatedRequest(
                7,
                8,
                "SendMessage",
                Map.of("queueName", "orders", "msgBody", "\u961f\u5217", "SecretId", "AKIDone"),
                "cmq.example.com:8080",
                Duration.ofMillis(90));

        var read = read("rest.http.CheckedRequest", "decode", byte[].class, request.encode());

        assertThat(AuthenticatedRequest.decode((byte[]) encoded(read))).isEqualTo(request);
    }

    @Test
    void logEntriesAreCompatibleInBothDirections() throws Exception {
        var file = new FileId(7);
        var bytes = new Entry(
                        3,
                        14,
                        1_700_000_000_000L,
                        List.of(
                                new FileOperation.Create(file, new FileName("journal/activemq-data-1.amq")),
                                new FileOperation.Write(file, 10, ByteBuffer.wrap("hello".getBytes(UTF_8))),
                                new FileOperation.Fill(file, 10 << 20),
                                new FileOperation.Truncate(file, 77),
                                new FileOperation.Rename(file, new FileName("journal/activemq-data-2.amq")),
                                new FileOperation.Delete(file)))
                .encode();

        var read = read("replication.store.Entry", "decode", ByteBuffer.class, bytes.duplicate());

        assertThat(encoded(read)).isEqualTo(bytes);
    }

    @Test
    void oldNodeParsesCurrentClusterStatus() throws Exception {
        var replica = new ReplicaStatus("n1", "u", "h:1", ReplicaStatus.LEADER, 5, 6, 0, 0, 0.5, ReplicaStatus.OK, 2);
        var status = new ClusterStatus("c", List.of(new ShardStatus("0", "n1", 7, List.of(replica))), List.of(), 1);

        assertThat(read("cluster.ClusterStatus", "parse", byte[].class, JsonCodec.bytes(status)))
                .asString()
                .contains("leader=n1", "fsynced=6", "state=ok");
    }

    private static Object read(String name, String method, Class<?> type, Object written) throws Exception {
        var reading = old.loadClass("io.quorummq." + name).getDeclaredMethod(method, type);
        reading.setAccessible(true);
        return reading.invoke(null, written);
    }

    private static Object encoded(Object read) throws Exception {
        var writing = read.getClass().getDeclaredMethod("encode");
        writing.setAccessible(true);
        return writing.invoke(read);
    }
}

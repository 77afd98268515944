/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cmqclient.CmqClient;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies that the public classes keep their released constructors and methods, and gain none by accident. */
final class PublicApiTest {
    @Test
    void extension() {
        assertMembers(QuorumMqExtension.class, """
                String secretId()
                String secretKey()
                ConnectionFactory connectionFactory()
                CmqClient cmq()
                String jmsUrl()
                String coreUrl()
                String qpidUrl()
                String openWireUrl()
                URI amqpUrl()
                URI stompUrl()
                URI mqttUrl()
                URI cmqUrl()
                URI sqsUrl()
                URI adminUrl()
                void beforeAll(ExtensionContext) throws IOException
                void beforeEach(ExtensionContext) throws IOException
                void afterEach(ExtensionContext) throws IOException
                void afterAll(ExtensionContext) throws IOException
                """);
    }

    @Test
    void broker() {
        assertMembers(QuorumMqBroker.class, """
                new()
                QuorumMqBroker withBrokerXml(UnaryOperator)
                QuorumMqBroker withPlugin(Class, Map)
                void advance(Duration)
                Clock clock()
                void stop()
                void restart()
                Path home()
                """);
    }

    @Test
    void cluster() {
        assertMembers(QuorumMqCluster.class, """
                new()
                QuorumMqCluster withBrokerXml(UnaryOperator)
                QuorumMqCluster withPlugin(Class, Map)
                List nodes()
                ClusterNode leader()
                void kill(ClusterNode)
                void stop(ClusterNode)
                void restart(ClusterNode)
                """);
    }

    @Test
    void clusterNode() {
        assertMembers(ClusterNode.class, """
                String name()
                URI cmqUrl()
                URI adminUrl()
                Path home()
                boolean isAlive()
                String log()
                String toString()
                """);
    }

    /** The command line uses the same client, so it may have more methods. */
    @Test
    void cmqClient() {
        var released = """
                new(URI, Credential, CmqClientSettings, InstantSource, RandomGenerator)
                CmqClient blocking(URI, Credential, InstantSource, RandomGenerator)
                CompletableFuture createQueue(String, Map)
                CompletableFuture listQueue(String, int, int)
                CompletableFuture queueAttributes(String)
                CompletableFuture setQueueAttributes(String, Map)
                CompletableFuture previewQueueAttributes(String, Map)
                CompletableFuture deleteQueue(String)
                CompletableFuture clearQueue(String)
                CompletableFuture sendMessage(String, String, Duration)
                CompletableFuture batchSendMessage(String, List, Duration)
                CompletableFuture receiveMessage(String, Duration)
                CompletableFuture batchReceiveMessage(String, int, Duration)
                CompletableFuture deleteMessage(String, String)
                CompletableFuture batchDeleteMessage(String, List)
                CompletableFuture call(String, Map)
                Row answer(String, Map)
                CmqClient actingFor(String)
                void close()
                """;

        assertThat(members(CmqClient.class)).containsAll(released.lines().toList());
    }

    private static void assertMembers(Class<?> type, String released) {
        assertThat(members(type))
                .containsExactlyInAnyOrderElementsOf(released.lines().toList());
    }

    private static List<String> members(Class<?> type) {
        return Stream.<Executable>concat(Stream.of(type.getConstructors()), Stream.of(type.getDeclaredMethods()))
                .filter(member -> Modifier.isPublic(member.getModifiers()))
                .map(PublicApiTest::signature)
                .toList();
    }

    private static String signature(Executable member) {
        var name = member instanceof Method method
                ? method.getReturnType().getSimpleName() + " " + method.getName()
                : "new";
        var thrown = names(member.getExceptionTypes());
        return name + "(" + names(member.getParameterTypes()) + ")" + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String names(Class<?>[] types) {
        return Stream.of(types).map(Class::getSimpleName).collect(joining(", "));
    }
}

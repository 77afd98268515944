/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.CmqError;
import io.quorummq.core.credential.Credential;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;

/** Uses the CMQ API. */
record CmqApiClient(URI endpoint, Credential login) implements Client {
    @Override
    public void send(Destination to, Outgoing message) throws Exception {
        call(to.isTopic() ? "PublishMessage" : "SendMessage", to, parameters(message, ""));
    }

    /** A batch is a transaction, and one invalid message rolls it back. */
    @Override
    public void sendInTransaction(Destination to, List<Outgoing> messages, Outgoing decoy) throws Exception {
        assertThatThrownBy(() -> sendBatch(to, List.of(decoy, new Outgoing(decoy.scenario(), 0, 0))))
                .isInstanceOf(RejectedException.class);
        sendBatch(to, messages);
    }

    private void sendBatch(Destination to, List<Outgoing> messages) throws Exception {
        var parameters = new HashMap<String, String>();
        for (var n = 0; n < messages.size(); n++) {
            parameters.putAll(parameters(messages.get(n), "." + (n + 1)));
        }
        call(to.isTopic() ? "BatchPublishMessage" : "BatchSendMessage", to, parameters);
    }

    /** Sends a half message, and returns its id. */
    String sendHalf(Destination to, Outgoing message) throws Exception {
        var parameters = parameters(message, "");
        parameters.put("transaction", "1");
        return call("SendMessage", to, parameters).text("msgId");
    }

    void decide(Destination queue, String id, boolean commits) throws Exception {
        call("ConfirmTransaction", queue, Map.of("msgId", id, "state", commits ? "commit" : "rollback"));
    }

    private static Map<String, String> parameters(Outgoing message, String index) {
        var parameters = new HashMap<String, String>();
        parameters.put("msgBody" + index, message.body());
        parameters.put("properties" + index, JsonValues.ascii(message.properties()));
        if (message.isBinary()) {
            parameters.put(
                    "msgBody" + index,
                    Base64.getEncoder().encodeToString(message.body().getBytes(UTF_8)));
            parameters.put("msgBodyEncoding" + index, "base64");
        }
        message.group().ifPresent(group -> parameters.put("groupId" + index, group));
        message.duplicateId().ifPresent(id -> parameters.put("deduplicationId", id));
        if (!message.timeToLive().isZero()) {
            parameters.put(
                    "ttlSeconds" + index, Long.toString(message.timeToLive().toSeconds()));
        }
        if (!message.delay().isZero()) {
            parameters.put("delaySeconds", Long.toString(message.delay().toSeconds()));
        }
        return parameters;
    }

    @Override
    public List<Received> receive(Destination from, int count, Outcome outcome, Duration wait) throws Exception {
        return receive(
                from, count, wait, outcome == Outcome.ACKNOWLEDGE ? "DeleteMessage" : "DeadLetterMessage", Map.of());
    }

    /** Receives messages, and ends the lease of each with the given action. */
    List<Received> receive(Destination from, int count, Duration wait, String action, Map<String, String> more)
            throws Exception {
        var received = new ArrayList<Received>();
        var deadline = Instant.now().plus(wait);
        while (received.size() < count && Instant.now().isBefore(deadline)) {
            var message = call("ReceiveMessage", from, Map.of("pollingWaitSeconds", "5", "visibilityTimeout", "600"));
            if (!message.members().isEmpty()) {
                received.add(Received.of(message.text("msgBody"), message.object("properties")::get));
                var parameters = new HashMap<>(more);
                parameters.put("receiptHandle", message.text("receiptHandle"));
                call(action, from, parameters);
                deadline = Instant.now().plus(wait);
            }
        }
        return received;
    }

    /** Returns no members if a receive has found no message. */
    ResponseRow call(String action, Destination destination, Map<String, String> more) throws Exception {
        var parameters = new HashMap<>(more);
        parameters.put(destination.isTopic() ? "topicName" : "queueName", destination.name());
        try (var cmq = CmqClient.blocking(endpoint, login, InstantSource.system(), new Random())) {
            return new ResponseRow(cmq.call(action, parameters).get().members());
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof CmqErrorResponseException error)
                    || error.code() == CmqError.INTERNAL_ERROR.code()) {
                throw e;
            }
            if (error.code() == CmqError.NO_MESSAGE.code()) {
                return new ResponseRow(Map.of());
            }
            throw new RejectedException(error.toString());
        }
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import com.qcloud.cmq.Account;
import com.qcloud.cmq.CMQServerException;
import com.qcloud.cmq.Message;
import com.qcloud.cmq.Queue;
import com.qcloud.cmq.entity.CmqConfig;
import io.quorummq.core.credential.Credential;
import io.quorummq.endpoints.ClusterEndpoints;
import java.net.URI;
import java.util.List;

/**
 * Uses the unmodified CMQ SDK like an application that knows all nodes and switches to the next node when a call fails.
 */
final class SdkQueue {
    private static final int BATCH = 16;
    private static final String NO_MESSAGE = "code:7000,";

    private final List<Queue> nodes;
    private int current;

    SdkQueue(ClusterEndpoints access, String queue) {
        nodes = access.cmq().stream()
                .map(endpoint -> account(endpoint, access.credential()).getQueue(queue))
                .toList();
    }

    static Account account(URI endpoint, Credential credential) {
        var config = new CmqConfig();
        config.setEndpoint(endpoint.toString());
        config.setSecretId(credential.secretId());
        config.setSecretKey(credential.secretKey());
        config.setPrintSlow(false);
        return new Account(config);
    }

    /** Sends a message and returns once it is acknowledged. After an exception, the outcome is unknown. */
    void send(String body) throws Exception {
        call(queue -> queue.send(body));
    }

    /** Receives a batch of messages, which is empty if none arrives within a second. */
    // This is the SDK's only way to set a wait time other than through a queue attribute.
    @SuppressWarnings("deprecation")
    List<Message> receive() throws Exception {
        try {
            return call(queue -> queue.batchReceiveMessage(BATCH, 1));
        } catch (CMQServerException e) {
            if (e.toString().startsWith(NO_MESSAGE)) {
                return List.of();
            }
            throw e;
        }
    }

    /** Deletes the messages and returns once that is acknowledged. After an exception, the outcome is unknown. */
    void delete(List<Message> messages) throws Exception {
        call(queue -> {
            queue.batchDeleteMessage(
                    messages.stream().map(message -> message.receiptHandle).toList());
            return messages;
        });
    }

    private <T> T call(Call<T> call) throws Exception {
        try {
            return call.on(nodes.get(current));
        } catch (Exception e) {
            current = (current + 1) % nodes.size();
            throw e;
        }
    }

    private interface Call<T> {
        T on(Queue queue) throws Exception;
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import io.quorummq.core.CmqError;
import io.quorummq.rest.json.JsonValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The TCP commands that each map to one API action. A command defines its number, the frame field that holds its
 * request, and how that request is converted to action parameters.
 */
enum TcpCommand {
    SEND(1021, 200, "SendMessage"),
    BATCH_SEND(1022, 201, "BatchSendMessage"),
    PULL(1023, 202, "ReceiveMessage"),
    BATCH_PULL(1024, 204, "BatchReceiveMessage"),
    DELETE(1025, 206, "DeleteMessage"),
    BATCH_DELETE(1026, 207, "BatchDeleteMessage"),
    PUBLISH(1027, 208, "PublishMessage"),
    BATCH_PUBLISH(1028, 209, "BatchPublishMessage");

    private static final int MILLIS_A_SECOND = 1000;

    private final int number;
    private final int field;
    private final String action;

    TcpCommand(int number, int field, String action) {
        this.number = number;
        this.field = field;
        this.action = action;
    }

    static TcpCommand of(long number) {
        return Stream.of(values())
                .filter(command -> command.number == number)
                .findAny()
                .orElseThrow(() -> CmqError.UNKNOWN_ACTION.naming(Long.toString(number)));
    }

    String action() {
        return action;
    }

    Map<String, String> parameters(ProtoReader frame) {
        var request = frame.message(field);
        var parameters = new HashMap<String, String>();
        parameters.put(this == PUBLISH || this == BATCH_PUBLISH ? "topicName" : "queueName", request.text(1));
        switch (this) {
            case SEND, BATCH_SEND -> {
                put(parameters, "msgBody", request.texts(2), this == BATCH_SEND);
                put(parameters, "delaySeconds", request.numbers(3), false);
                if (request.number(4) != 0) {
                    parameters.put("transaction", "1");
                    parameters.put("firstQueryInterval", seconds(request.number(5)));
                }
            }
            case PULL -> put(parameters, "pollingWaitSeconds", request.numbers(2), false);
            case BATCH_PULL -> {
                put(parameters, "numOfMsg", request.numbers(2), false);
                put(parameters, "pollingWaitSeconds", request.numbers(3), false);
            }
            case DELETE, BATCH_DELETE ->
                put(
                        parameters,
                        "receiptHandle",
                        request.numbers(2).stream().map(Long::toUnsignedString).toList(),
                        this == BATCH_DELETE);
            case PUBLISH, BATCH_PUBLISH -> {
                put(parameters, "msgBody", request.texts(2), this == BATCH_PUBLISH);
                put(parameters, "msgTag", request.texts(3), true);
                parameters.put("routingKey", request.text(4));
            }
        }
        return parameters;
    }

    /**
     * Converts an interval to seconds. Values of 1000 or more are taken as milliseconds, because the SDK's default is
     * 5000 while its samples use 5 for the same interval.
     */
    private static String seconds(long interval) {
        return interval <= 0
                ? ""
                : Long.toString(interval < MILLIS_A_SECOND ? interval : (interval - 1) / MILLIS_A_SECOND + 1);
    }

    private static void put(Map<String, String> parameters, String name, List<?> values, boolean isArray) {
        for (var i = 0; i < values.size(); i++) {
            parameters.put(isArray ? name + "." + i : name, values.get(i).toString());
        }
    }

    /** Writes the action's results, other than its result code and message, to the frame. */
    void write(Map<String, Object> members, ProtoWriter frame) {
        if (members.isEmpty()) {
            return;
        }
        switch (this) {
            case SEND, PUBLISH -> frame.number(29, members, "msgId");
            case BATCH_SEND, BATCH_PUBLISH ->
                JsonValues.objects(members, "msgList").forEach(sent -> frame.number(29, sent, "msgId"));
            case PULL -> frame.message(26, message(members));
            case BATCH_PULL -> {
                var batch = new ProtoWriter();
                JsonValues.objects(members, "msgInfoList").forEach(one -> batch.message(1, message(one)));
                frame.message(27, batch);
            }
            case DELETE, BATCH_DELETE ->
                JsonValues.objects(members, "errorList").forEach(error -> frame.message(28, failedDelete(error)));
        }
    }

    private static ProtoWriter failedDelete(Map<String, Object> error) {
        return new ProtoWriter()
                .number(1, error, "receiptHandle")
                .number(2, CmqError.RECEIPT_HANDLE_INVALID.moduleCode())
                .text(3, String.valueOf(error.get("message")));
    }

    /**
     * Encodes a received message. A binary body stays Base64-encoded, as over HTTP, because the SDK converts every body
     * to a string.
     */
    private static ProtoWriter message(Map<String, Object> members) {
        return new ProtoWriter()
                .number(1, members, "msgId")
                .number(3, members, "receiptHandle")
                .text(4, String.valueOf(members.get("msgBody")))
                .number(5, members, "enqueueTime")
                .number(6, members, "nextVisibleTime")
                .number(7, members, "firstDequeueTime")
                .number(8, members, "dequeueCount");
    }
}

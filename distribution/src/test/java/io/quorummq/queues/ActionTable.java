/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.Action.action;
import static io.quorummq.queues.Action.done;
import static io.quorummq.queues.Action.refused;
import static io.quorummq.queues.Action.tried;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Defines the actions of the test matrix, and lists the commands that the matrix does not cover. */
final class ActionTable {
    private static final String BY_COUNT =
            "deadLetterPolicy={\"deadLetterQueue\":\"DEAD\",\"policy\":0,\"maxReceiveCount\":%d}";
    private static final String BY_AGE =
            "deadLetterPolicy={\"deadLetterQueue\":\"DEAD\",\"policy\":1,\"maxTimeToLive\":43200}";

    /** The actions on a queue. Attributes are set to values that no test message violates. */
    static final List<Action> ACTIONS = List.of(
            action(
                    "look",
                    Effect.NONE,
                    "queue list QUEUE",
                    "queue show QUEUE",
                    "queue browse QUEUE",
                    "queue consumers QUEUE",
                    "DescribeQueues queueName=QUEUE",
                    "DescribeConsumers queueName=QUEUE",
                    "BrowseMessages queueName=QUEUE state=delayed",
                    "ListQueue searchWord=QUEUE",
                    "GetQueueAttributes queueName=QUEUE",
                    "QueryQueueRoute queueName=QUEUE",
                    "PreviewQueueAttributes queueName=QUEUE msgRetentionSeconds=30",
                    "ListDeadLetterSourceQueues deadLetterQueueName=QUEUE"),
            action(
                    "create-again",
                    Effect.NONE,
                    refused("queue create QUEUE"),
                    done("DeclareQueue queueName=QUEUE"),
                    refused("CreateQueue queueName=QUEUE msgRetentionSeconds=60")),
            action("maxMsgHeapNum", Effect.NONE, "queue set QUEUE maxMsgHeapNum=1000000"),
            action("pollingWaitSeconds", Effect.NONE, "queue set QUEUE pollingWaitSeconds=1"),
            action("visibilityTimeout", Effect.NONE, "queue set QUEUE visibilityTimeout=5"),
            action("maxMsgSize", Effect.NONE, "queue set QUEUE maxMsgSize=1024"),
            action("msgRetentionSeconds", Effect.NONE, "queue set QUEUE msgRetentionSeconds=1296000"),
            action("rates", Effect.NONE, "queue set QUEUE maxQps=100000", "queue set QUEUE maxBps=100000000"),
            action(
                    "half",
                    Effect.NONE,
                    done("queue set QUEUE transaction=1"),
                    done("queue set QUEUE firstQueryInterval=600"),
                    done("queue set QUEUE maxQueryCount=3"),
                    done("SendMessage queueName=QUEUE msgBody=half transaction=1"),
                    refused("ConfirmTransaction queueName=QUEUE msgId=1 state=commit"),
                    tried("ReceiveTransactionQuery queueName=QUEUE pollingWaitSeconds=0")),
            action("rewindSeconds", Effect.NONE, "queue set QUEUE rewindSeconds=60"),
            action(
                    "trace",
                    Effect.NONE,
                    "queue set QUEUE trace=1",
                    "trace QUEUE --from=-1m",
                    "QueryMessageTrace queueName=QUEUE"),
            action(
                    "no-limits",
                    Effect.NONE,
                    "queue create DEAD",
                    "queue set QUEUE " + BY_COUNT.formatted(1),
                    "queue set QUEUE --no-limits visibilityTimeout=none deadLetterPolicy=none"),
            action("misspelled", Effect.NONE, tried("SetQueueAttributes queueName=QUEUE visibilityTimout=5")),
            action("bind-by-count", Effect.NONE, "queue create DEAD", "queue set QUEUE " + BY_COUNT.formatted(2)),
            action("bind-by-age", Effect.OLD_ONES_DEAD, "queue create DEAD", "queue set QUEUE " + BY_AGE),
            action(
                    "unbind",
                    Effect.NONE,
                    "queue create DEAD",
                    "queue set QUEUE " + BY_COUNT.formatted(1),
                    "UnbindDeadLetterQueue queueName=QUEUE"),
            action(
                    "rewind",
                    Effect.NONE,
                    refused("queue rewind QUEUE --to=-1m"),
                    done("queue set QUEUE rewindSeconds=60"),
                    done("queue rewind QUEUE --to=-1s --dry-run"),
                    done("queue rewind QUEUE --to=-1s"),
                    refused("RewindQueue queueName=QUEUE startConsumeTime=1")),
            action("clear", Effect.EMPTY, "queue clear QUEUE", "ClearQueue queueName=QUEUE"),
            action(
                    "delete",
                    Effect.DELETED,
                    done("queue delete QUEUE"),
                    refused("queue delete QUEUE"),
                    refused("queue clear QUEUE"),
                    refused("DeleteQueue queueName=QUEUE")),
            action("purge", Effect.EMPTY, "queue purge QUEUE --yes", "PurgeQueue queueName=QUEUE"),
            action("discard", Effect.TWO_TAKEN, "queue purge QUEUE --yes --max 2"),
            action(
                    "move",
                    Effect.MOVED,
                    done("queue create DEAD maxMsgSize=none"),
                    tried("queue redrive QUEUE"),
                    refused("MoveMessages queueName=QUEUE targetQueue=QUEUE"),
                    refused("DiscardMessages queueName=QUEUE selector=("),
                    done("queue move QUEUE DEAD")),
            action(
                    "remove",
                    Effect.DELETED,
                    done("RemoveQueue queueName=QUEUE"),
                    refused("RemoveQueue queueName=QUEUE")),
            action(
                    "put",
                    Effect.THREE_MORE,
                    "PutMessage queueName=QUEUE msgBody=1st",
                    "PutMessage queueName=QUEUE msgBody=2nd",
                    "PutMessage queueName=QUEUE msgBody=3rd"),
            action("make-anew", Effect.EMPTY, "queue delete QUEUE", "queue create QUEUE"),
            action(
                    "send",
                    Effect.THREE_MORE,
                    "send QUEUE 1st",
                    "SendMessage queueName=QUEUE msgBody=2nd",
                    "BatchSendMessage queueName=QUEUE msgBody.1=3rd"),
            action(
                    "publish",
                    Effect.THREE_MORE,
                    done("topic create QUEUE-news maxMsgSize=2048"),
                    done("topic set QUEUE-news maxMsgSize=1024"),
                    done("topic list QUEUE"),
                    done("DeclareTopic topicName=QUEUE-news"),
                    done("topic show QUEUE-news"),
                    refused("CreateTopic topicName=QUEUE-news"),
                    done("SetTopicAttributes topicName=QUEUE-news maxMsgSize=4096"),
                    done("GetTopicAttributes topicName=QUEUE-news"),
                    done("ListTopic searchWord=QUEUE"),
                    done("QueryTopicRoute topicName=QUEUE-news"),
                    done("subscription create QUEUE-news all QUEUE filterTag=other"),
                    refused("PublishMessage topicName=QUEUE-news msgBody=nobody"),
                    done("subscription set QUEUE-news all --no-tags"),
                    done("subscription list QUEUE-news"),
                    done("subscription show QUEUE-news all"),
                    done("SetSubscriptionAttributes topicName=QUEUE-news subscriptionName=all filterTag.1=other"),
                    done("ClearSubscriptionFilterTags topicName=QUEUE-news subscriptionName=all"),
                    done("GetSubscriptionAttributes topicName=QUEUE-news subscriptionName=all"),
                    done("ListSubscriptionByTopic topicName=QUEUE-news"),
                    done("publish QUEUE-news 1st"),
                    done("PublishMessage topicName=QUEUE-news msgBody=2nd"),
                    done("BatchPublishMessage topicName=QUEUE-news msgBody.1=3rd"),
                    refused("DeleteTopic topicName=QUEUE-news"),
                    done("subscription delete QUEUE-news all"),
                    done("Subscribe topicName=QUEUE-news subscriptionName=all protocol=queue endpoint=QUEUE"),
                    done("Unsubscribe topicName=QUEUE-news subscriptionName=all"),
                    done("topic delete QUEUE-news")),
            action(
                    "receive",
                    Effect.TWO_TAKEN,
                    tried("receive QUEUE --delete"),
                    tried("ReceiveMessage queueName=QUEUE pollingWaitSeconds=0"),
                    tried("DeleteMessage queueName=QUEUE HANDLES")),
            action(
                    "receive-all",
                    Effect.ALL_TAKEN,
                    tried("BatchReceiveMessage queueName=QUEUE numOfMsg=16 pollingWaitSeconds=0"),
                    tried("BatchDeleteMessage queueName=QUEUE HANDLES")));

    /** The node-wide operations, which run once while the messages of all cases are present. */
    static final Action OF_THE_NODE = action(
            "of-the-node",
            Effect.NONE,
            done("cluster status"),
            done("cluster verify"),
            done("connections"),
            done("queue dead-letters"),
            done("queue moves"),
            done("DescribeOverview"),
            done("DescribeTopics limit=10"),
            done("DescribeConnections limit=10"),
            done("DescribeDeadLetters limit=10"),
            done("DescribeMoves limit=10"),
            done("definitions export DIRECTORY.json"),
            done("definitions import DIRECTORY.json"),
            refused("queue cancel 1"),
            refused("CancelMove moveId=1"),
            done("credential add AKIDother"),
            done("credential set AKIDother --new-key"),
            done("credential list"),
            done("tenant create acme maxQueues=1"),
            done("tenant set acme maxQps=5"),
            done("tenant list"),
            done("tenant show acme"),
            done("DescribeTenants limit=10"),
            refused("CreateTenant tenantName=acme"),
            done("SetTenantAttributes tenantName=acme maxQps=none"),
            done("tenant delete acme"),
            refused("DeleteTenant tenantName=acme"),
            done("credential remove AKIDother"),
            done("backup DIRECTORY"));

    /** The remaining commands, each with the reason why it is not tested here. */
    static final Map<String, String> OTHER_COMMANDS = Map.ofEntries(
            Map.entry("cluster add", "needs a second node"),
            Map.entry("cluster remove", "needs a second node"),
            Map.entry("cluster replace", "needs a second node"),
            Map.entry("cluster transfer", "needs a second node"),
            Map.entry("cluster renew-certificates", "needs certificates"),
            Map.entry("run", "starts the node of the table"),
            Map.entry("create", "makes the home of a node"),
            Map.entry("demo", "has a cluster of its own"),
            Map.entry("torture", "has a cluster of its own"),
            Map.entry("bench", "has queues of its own"),
            Map.entry("restore", "makes new homes"),
            Map.entry("import", "begins a new cluster"),
            Map.entry("check", "reads a configuration"),
            Map.entry("class-archive", "makes a file of classes"),
            Map.entry("completion", "prints a script"),
            Map.entry("help", "prints"));

    private ActionTable() {}

    /** Returns every combination of action, queue origin and message state. */
    static List<Cell> cells() {
        return ACTIONS.stream()
                .flatMap(action -> Stream.of(Origin.values())
                        .flatMap(origin ->
                                Stream.of(MessageState.values()).map(state -> new Cell(action, origin, state))))
                .toList();
    }
}
